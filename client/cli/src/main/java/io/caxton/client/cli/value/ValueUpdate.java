package io.caxton.client.cli.value;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Text;
import io.caxton.client.value.Fields;
import io.caxton.text.ApartText;
import io.caxton.v1.FieldChange;
import io.caxton.v1.UpdateValuesResponse;
import java.math.BigInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** One change of one field. */
abstract class ValueUpdate extends ClientCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "The name of the shared value.")
  private String name;

  @Parameters(index = "1", paramLabel = "FIELD", description = "The name of the field to change.")
  private String field;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description =
          "The map key to change. Required for a field with a map-of- rule, and not allowed for"
              + " other fields.")
  private String key = "";

  @Option(
      names = "--apart",
      description =
          "Accept the write during a network partition. A node that cannot reach a majority buffers"
              + " the write on disk, and it is merged when the partition heals.")
  private boolean apart;

  abstract FieldChange change(String of);

  @Override
  public final int run(CaxtonClient client) {
    UpdateValuesResponse done =
        join(
            (apart ? client.values().orApart() : client.values())
                .update(name, Fields.at(key, change(field))));
    print(
        () -> ProtoJson.of(done),
        () ->
            done.hasApart()
                ? "buffered until the partition heals, on "
                    + Text.plural(done.getApart().getNodes(), "node")
                    + ": "
                    + ApartText.of(done.getApart().getPart())
                : "committed at position " + done.getApplied().getPosition());
    return ExitCode.OK;
  }

  /** A change that has a text. */
  abstract static class WithText extends ValueUpdate {
    @Parameters(
        index = "2",
        paramLabel = "TEXT",
        description = "The text of the field, set element or list item, up to 16 KiB.")
    String text;
  }

  @Command(
      name = "add",
      description = "Adds an amount to a counter field of a shared value.",
      footer = {"", "Example:", "  caxton value add stock sold 3 --apart"})
  static final class Add extends ValueUpdate {
    @Parameters(
        index = "2",
        arity = "0..1",
        paramLabel = "AMOUNT",
        description = "The integer to add. A negative amount subtracts (default: 1).")
    private BigInteger amount = BigInteger.ONE;

    @Override
    FieldChange change(String of) {
      if (amount.bitLength() >= Long.SIZE) {
        throw new CommandFailure(
            ExitCode.USAGE, "AMOUNT is " + amount + ", must be between -10^15 and 10^15", "");
      }
      return Fields.add(of, amount.longValue());
    }
  }

  @Command(
      name = "insert",
      description = "Inserts an element into a set field of a shared value.",
      footer = {"", "Example:", "  caxton value insert stock tags sale"})
  static final class Insert extends WithText {
    @Override
    FieldChange change(String of) {
      return Fields.insert(of, text);
    }
  }

  @Command(
      name = "remove",
      description = "Removes an element from a set field of a shared value.",
      footer = {"", "Example:", "  caxton value remove stock tags sale"})
  @Destructive
  static final class Remove extends WithText {
    @Override
    FieldChange change(String of) {
      return Fields.remove(of, text);
    }
  }

  @Command(
      name = "set",
      description = {
        "Sets a field of a shared value to a text.",
        "The field must have the merge rule 'newest' or 'all', or no rule."
      },
      footer = {"", "Example:", "  caxton value set stock price 9.90"})
  static final class SetTo extends WithText {
    @Override
    FieldChange change(String of) {
      return Fields.set(of, text);
    }
  }

  @Command(
      name = "clear",
      description = {
        "Clears a field of a shared value.",
        "The field must have the merge rule 'newest' or 'all', or no rule."
      },
      footer = {"", "Example:", "  caxton value clear stock price"})
  @Destructive
  static final class Clear extends ValueUpdate {
    @Override
    FieldChange change(String of) {
      return Fields.clear(of);
    }
  }

  @Command(
      name = "append",
      description = "Appends an item to a list field of a shared value.",
      footer = {"", "Example:", "  caxton value append stock notes 'counted by hand'"})
  static final class Append extends WithText {
    @Override
    FieldChange change(String of) {
      return Fields.append(of, text);
    }
  }
}
