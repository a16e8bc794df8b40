package io.caxton.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class QuotedTest {
  @Test
  void shouldTakeQuotesAndSpacesAway() {
    assertThat(Quoted.value(" /data\t")).isEqualTo("/data");
    assertThat(Quoted.value("\"/my data\"")).isEqualTo("/my data");
    assertThat(Quoted.value("'a \"b\"'")).isEqualTo("a \"b\"");
    assertThat(Quoted.value("\u201c/data\u201d")).isEqualTo("/data");
    assertThat(Quoted.value("\u00a0x\u00a0")).isEqualTo("x");
    assertThat(Quoted.value("")).isEmpty();
    assertThat(Quoted.value("it's")).isEqualTo("it's");
  }

  @Test
  void shouldTakeARemarkAwayButNoneThatIsQuoted() {
    assertThat(Quoted.withoutRemark("/data   # fast disk")).isEqualTo("/data");
    assertThat(Quoted.withoutRemark("/disk#1")).isEqualTo("/disk#1");
    assertThat(Quoted.withoutRemark("# nothing yet")).isEmpty();
    assertThat(Quoted.withoutRemark("\"/disk #1\" # one")).isEqualTo("\"/disk #1\"");
  }

  @Test
  void shouldRefuseWhereItIsNotClearWhereTheValueEnds() {
    assertThatThrownBy(() -> Quoted.value("\"/data")).hasMessageContaining("not closed");
    assertThatThrownBy(() -> Quoted.value("\"a\" \"b\"")).hasMessageContaining("extra text");
  }
}
