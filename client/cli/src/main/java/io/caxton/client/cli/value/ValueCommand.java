package io.caxton.client.cli.value;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Table;
import io.caxton.client.value.Content;
import io.caxton.v1.DeleteValueResponse;
import io.caxton.v1.GetValueResponse;
import io.caxton.v1.ListValuesRequest;
import io.caxton.v1.ListValuesResponse;
import io.caxton.v1.SharedValue;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "value",
    mixinStandardHelpOptions = true,
    description = {
      "Manages shared values (CRDTs), which can be updated during a network partition.",
      "A shared value is a named set of fields. Each field's merge rule determines how writes from"
          + " different sides of a partition are combined."
    },
    subcommands = {
      ValueDeclare.class, ValueUpdate.Add.class, ValueUpdate.Insert.class, ValueUpdate.Remove.class,
          ValueUpdate.SetTo.class,
      ValueUpdate.Clear.class, ValueUpdate.Append.class, ValueCommand.Get.class,
          ValueCommand.ListAll.class, ValueCommand.Delete.class
    })
public final class ValueCommand {
  @Command(
      name = "get",
      description = "Shows all fields of a shared value.",
      footer = {"", "Example:", "  caxton value get stock --apart"})
  static final class Get extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the shared value.")
    private String name;

    @Option(
        names = "--apart",
        description =
            "Allow a node that is partitioned from the majority to respond with its local state,"
                + " including writes that are not merged yet.")
    private boolean apart;

    @Option(
        names = "--stale",
        description =
            "Read from any node, even if its state is out of date. Works without a quorum.")
    private boolean stale;

    @Override
    public int run(CaxtonClient client) {
      Content content =
          join(
              (apart ? client.values().orApart() : client.values())
                  .get(name, ListOptions.read(stale)));
      GetValueResponse.Builder whole =
          GetValueResponse.newBuilder()
              .setInfo(content.info())
              .setValue(content.value())
              .addAllEntries(content.entries());
      content.apart().ifPresent(whole::setApart);
      print(() -> ProtoJson.of(whole.build()), () -> ValueText.of(content));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "list",
      description = "Lists shared values, sorted by name.",
      footer = {"", "Example:", "  caxton value list --prefix cart/"})
  static final class ListAll extends ClientCommand {
    @Mixin private ByPrefix options;

    @Override
    public int run(CaxtonClient client) {
      ListValuesRequest.Builder request =
          ListValuesRequest.newBuilder().setNamePrefix(options.prefix()).setRead(options.read());
      Pages.Items<SharedValue> all =
          Pages.all(
              options.limit(),
              page -> join(client.values().list(request.setPage(page).build())),
              ListValuesResponse::getValuesList,
              ListValuesResponse::getNextPageToken);
      Table table = new Table("NAME", ">ENTRIES", "CHANGED", "FIELDS");
      all.items()
          .forEach(
              one ->
                  table.row(
                      one.getName(),
                      one.getEntries(),
                      Names.wall(one.getWallMillis()),
                      ValueText.rules(one)));
      print(() -> all.object("values"), () -> table.isEmpty() ? "no values" : table + all.note());
      return ExitCode.OK;
    }
  }

  @Command(
      name = "delete",
      description = {
        "Deletes a shared value and all its fields.",
        "A write that is still buffered on a partitioned node recreates the value when the"
            + " partition heals."
      },
      footer = {"", "Example:", "  caxton value delete stock"})
  @Destructive
  static final class Delete extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The name of the shared value.")
    private String name;

    @Override
    public int run(CaxtonClient client) {
      DeleteValueResponse done = join(client.values().delete(name));
      print(() -> ProtoJson.of(done), () -> "deleted value " + name);
      return ExitCode.OK;
    }
  }
}
