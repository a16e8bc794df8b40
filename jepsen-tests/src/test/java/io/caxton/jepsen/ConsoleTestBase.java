package io.caxton.jepsen;

import static io.caxton.client.CaxtonException.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.FleetRole;
import io.caxton.v1.Identity;
import io.caxton.v1.Label;
import io.caxton.v1.NewTask;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.Schedule;
import io.caxton.v1.ScheduleSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster, and a real browser at the console of one of its nodes. */
abstract class ConsoleTestBase {
  /** As a user may write it wherever text is free. */
  static final String SCRIPT = "<script>document.title='taken'</script>";

  @RegisterExtension final Clusters clusters = new Clusters();

  TestCluster cluster;
  CaxtonClient client;
  TestNode home;
  Browser browser;
  String origin;

  void start(int nodes) throws IOException, InterruptedException {
    start(clusters.of(nodes));
  }

  void start(TestCluster unstarted) throws IOException, InterruptedException {
    if (!Browser.isInstalled()) {
      Needs.skip("chromium is missing: it shows the console");
    }
    cluster = unstarted.start();
    client = clusters.closing(cluster.client());
    home = cluster.nodes().size() == 1 ? cluster.awaitLeader() : cluster.anyFollower();
    browser = clusters.closing(Browser.start(clusters.folder()));
    origin = "http://" + home.addresses().admin();
  }

  /** Starts with access control on, and returns the token of the client, an admin and operator. */
  String startBehindNginx(int nodes) throws IOException, InterruptedException {
    Needs.programs("chromium", "nginx", "openssl");
    cluster = clusters.of(nodes);
    home = cluster.nodes().getFirst();
    origin =
        clusters
            .closing(new NginxProxy(clusters.folder().resolve("nginx"), home.addresses().admin()))
            .origin();
    home.set("admin-public-origins", origin);
    client = clusters.closing(cluster.start().client());
    String token = tokenFor("admin", "*", FleetRole.FLEET_ROLE_ADMIN);
    join(client.access().updateIdentity("admin", admin -> admin.setOperator(true)));
    client = clusters.closing(cluster.client(builder -> builder.token(token)));
    join(client.access().enable());
    browser = clusters.closing(Browser.start(clusters.folder()));
    browser.acceptTestCertificates();
    browser.open(origin);
    return token;
  }

  String tokenFor(String name, String fleet, FleetRole role) {
    join(client.access().putIdentity(Identity.newBuilder().setName(name).build()));
    join(client.access().grant(name, fleet, role));
    return join(client.access().createToken(name)).secret();
  }

  void signIn(String token, String shown) {
    browser.awaitTrue("the sign-in form", element("#token"));
    browser.eval(
        "Object.assign(%s, {value: %s}).form.requestSubmit()"
            .formatted(element("#token"), quoted(token)));
    browser.awaitTrue(shown, "document.body.innerText.includes(" + quoted(shown) + ")");
  }

  static NewTask.Builder task(String id, String queue) {
    return NewTask.newBuilder()
        .setId(id)
        .setQueue(queue)
        .setPayload(ByteString.copyFromUtf8(SCRIPT))
        .addLabels(Label.newBuilder().setKey("note").setValue(SCRIPT));
  }

  void putDaily(String queue) {
    ScheduleSpec.Every.Builder day = ScheduleSpec.Every.newBuilder().setEveryMillis(86_400_000);
    Schedule daily =
        Schedule.newBuilder()
            .setId("daily")
            .setSpec(ScheduleSpec.newBuilder().setEvery(day))
            .setTask(task("", queue))
            .build();
    CaxtonException.join(client.schedules().put(daily, OptionalLong.empty()));
  }

  AgentEpoch register(String id) {
    RegisterAgentRequest request =
        RegisterAgentRequest.newBuilder().setAgentId(id).setLeaseMillis(600_000).build();
    return AgentEpoch.of(CaxtonException.join(client.agents().register(request)));
  }

  void go(String page, String... shown) {
    browser.open(origin + "/#/" + page);
    browser.awaitTrue(page, "document.querySelector('main')?.dataset.page === '#/" + page + "'");
    for (String text : shown) {
      browser.awaitTrue(
          page + " shows " + text,
          "document.querySelector('main')?.innerText.includes(" + quoted(text) + ")");
    }
    assertThat(browser.eval("document.title")).as(page).endsWith("Caxton");
    assertThat(browser.eval("String(document.querySelectorAll('main script').length)"))
        .isEqualTo("0");
    browser.awaitTrue("the position", "document.querySelector('footer')?.dataset.position > 0");
  }

  static String quoted(String text) {
    return new JsonPrimitive(text).toString();
  }

  /** The action says what it will do, and then what it did. */
  void act(String name, String outcome) {
    browser.awaitTrue("what was done before", "!document.querySelector('dialog')");
    String button =
        "[...document.querySelectorAll('main button')].find(b => b.textContent === '%s')"
            .formatted(name);
    browser.awaitTrue(name, button);
    browser.eval(button + ".click()");
    browser.awaitTrue("preview of " + name, "document.querySelector('dialog .main:enabled')");
    assertThat(browser.eval("document.querySelector('dialog form > div').textContent"))
        .isNotBlank();
    confirm(outcome);
  }

  /** Submits the open dialog, and checks the notice or error that follows. */
  void confirm(String outcome) {
    browser.awaitTrue("the dialog", element("dialog .main:enabled"));
    browser.eval(element("#told") + "?.replaceChildren()");
    // What is told goes away by itself, so it is noted as it comes.
    browser.eval(
        """
        window.heard = '';
        window.ear?.disconnect();
        window.ear = new MutationObserver(() => {
          heard ||= document.querySelector('#told p, dialog .refusal')?.textContent ?? '';
        });
        ear.observe(document.body, {childList: true, subtree: true});
        document.querySelector('dialog .main').click()\
        """);
    browser.awaitTrue("the outcome " + outcome, "heard");
    assertThat(browser.eval("heard")).contains(outcome);
  }

  static String element(String selector) {
    return "document.querySelector(" + quoted(selector) + ")";
  }

  void awaitText(String selector, String text) {
    Awaitility.await()
        .untilAsserted(
            () -> assertThat(browser.eval(element(selector) + "?.innerText")).contains(text));
  }

  /** Clicks the first button or link with this label inside an element. */
  void press(String selector, String label) {
    browser.awaitTrue("no closing dialog", "!" + element("dialog:not([open])"));
    String button =
        "[...%s.querySelectorAll('button, a')].find(b => b.textContent === %s)"
            .formatted(element(selector), quoted(label));
    browser.awaitTrue(label, button);
    browser.eval(button + ".click()");
  }

  void type(String name, String value) {
    String control = element("dialog [name='" + name + "']");
    browser.awaitTrue(name, control);
    browser.eval(
        "Object.assign(%s, {value: %s}).dispatchEvent(new Event('change'))"
            .formatted(control, quoted(value)));
  }

  void choose(String value) {
    String radio = element("dialog [type=radio][value='" + value + "']");
    browser.awaitTrue(value, radio);
    browser.eval(radio + ".click()");
  }

  /** Saves a screenshot if the system property caxton.pictures names a directory. */
  void picture(String name) {
    String folder = System.getProperty("caxton.pictures");
    if (folder == null) {
      return;
    }
    browser.size(1_280, 800);
    browser.eval(element("#told") + "?.replaceChildren()");
    try {
      browser.picture(Files.createDirectories(Path.of(folder)).resolve(name + ".png"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void killLeader() {
    TestNode leader = cluster.awaitLeader();
    if (leader == home) {
      TestNode other = cluster.anyFollower();
      Awaitility.await()
          .ignoreExceptions()
          .until(
              () ->
                  join(client.cluster().transferLeadership(Optional.of(other.id())))
                      .equals(other.id()));
      leader = other;
    }
    leader.kill();
    leader.start();
    cluster.awaitLeader();
  }
}
