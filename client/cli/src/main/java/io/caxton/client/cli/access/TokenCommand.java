package io.caxton.client.cli.access;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Range;
import io.caxton.client.console.Table;
import io.caxton.v1.ListTokensRequest;
import io.caxton.v1.ListTokensResponse;
import io.caxton.v1.Token;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "token",
    mixinStandardHelpOptions = true,
    description = "Creates, lists and revokes API tokens.",
    subcommands = {TokenCreate.class, TokenCommand.ListAll.class, TokenCommand.Revoke.class})
public final class TokenCommand {
  @Command(
      name = "list",
      description = "Lists tokens without their secrets.",
      footer = {"", "Example:", "  caxton token list --identity billing-worker"})
  static final class ListAll extends ClientCommand {
    @Option(
        names = "--identity",
        paramLabel = "NAME",
        description = "List only this identity's tokens.")
    private String identity = "";

    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "The maximum number of results to list (default: 1000).")
    private int limit = 1_000;

    @Override
    public int run(CaxtonClient client) {
      Range.check("--limit", limit, 1, Integer.MAX_VALUE);
      ListTokensRequest.Builder request = ListTokensRequest.newBuilder().setIdentity(identity);
      Pages.Items<Token> all =
          Pages.all(
              limit,
              page -> join(client.access().listTokens(request.setPage(page).build())),
              ListTokensResponse::getTokensList,
              ListTokensResponse::getNextPageToken);
      Table table = new Table("ID", "IDENTITY", "CREATED", "EXPIRES", "DESCRIPTION");
      for (Token token : all.items()) {
        table.row(
            token.getId(),
            token.getIdentity(),
            Names.wall(token.getCreatedWallMillis()),
            IdentityText.expiry(token),
            token.getDescription());
      }
      print(() -> all.object("tokens"), () -> table.isEmpty() ? "no tokens" : table + all.note());
      return ExitCode.OK;
    }
  }

  @Command(
      name = "revoke",
      description = "Revokes a token and ends the streams that were opened with it.",
      footer = {"", "Example:", "  caxton token revoke 9f86d081884c7d65"})
  static final class Revoke extends ClientCommand {
    @Parameters(
        index = "0",
        paramLabel = "ID",
        description = "The id from 'caxton token list', or the secret of a leaked token.")
    private String id;

    @Override
    public int run(CaxtonClient client) {
      Token token = join(client.access().revokeToken(id));
      print(
          () -> ProtoJson.of(token),
          () -> "revoked token " + token.getId() + " of " + token.getIdentity());
      return ExitCode.OK;
    }
  }
}
