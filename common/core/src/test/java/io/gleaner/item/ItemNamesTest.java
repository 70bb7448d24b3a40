package io.gleaner.item;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ItemNamesTest {
  private static final Bytes ROW =
      Bytes.utf8(
          """
          {"sample":"S3","lane":"L1","fastq":"fq/S3_R1.fastq.gz","note":"","ok":true,"by":"Zoë","n":-1.5}\
          """);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"a":"1","b":2,"c":[3]}  | a=1 b=2 c=[3]
          {"a":"","b":null,"c":3}  | c=3
          ["0.1","fast"]           | 0.1 fast
          {"a":"x\\ny\\u001b"}     | a=x?y?
          {}                       | {}
          ["",""]                  | ["",""]
          b.png                    | b.png
          [1] one.txt              | [1] one.txt
          [1 of 2].txt             | [1 of 2].txt
          [1, b]                   | [1, b]
          [1, 2] #pickle:AAAA      | [1, 2]
          """)
  void aRowIsNamedByItsColumnsAndAnyOtherItemByItsText(String item, String name) {
    assertThat(ItemNames.WITHOUT_KEY.name(Bytes.utf8(item), 80)).isEqualTo(name);
  }

  @Test
  void aMessageHasTheNumberAndOnlyWholeColumns() {
    assertThat(new WorkItem(2, ROW)).hasToString("item 3 \"sample=S3 lane=L1\"");
  }

  @Test
  void aLongFirstColumnIsShortened() {
    Bytes row = Bytes.utf8("{\"text\":\"" + "x".repeat(100) + "\",\"n\":1}");

    assertThat(ItemNames.WITHOUT_KEY.name(row, 8)).isEqualTo("text=xxx…");
  }

  @ParameterizedTest
  @CsvSource({
    "lane, lane=L1",
    "LANE, lane=L1",
    "3, fastq=fq/S3_R1.fastq.gz",
    "lane sample, lane=L1 sample=S3",
    "note, sample=S3 lane=L1",
    "lane absent, sample=S3 lane=L1",
    "0, sample=S3 lane=L1"
  })
  void theKeyNamesARowUnlessItIsEmptyOrMissing(String key, String name) {
    assertThat(new ItemNames(List.of(key.split(" "))).name(ROW, 80)).isEqualTo(name);
  }

  @Test
  void aRowKeepsItsNameWhereverItsLaterColumnsAreCutOff() {
    for (int size = ROW.text().indexOf(",\"fastq"); size < ROW.size(); size++) {
      Bytes beginning = Bytes.wrap(Arrays.copyOf(ROW.array(), size));

      assertThat(ItemNames.WITHOUT_KEY.name(beginning, 80)).isEqualTo("sample=S3 lane=L1");
    }
  }

  @Test
  void aLargeRowIsNamedByItsBeginning() {
    Bytes row = Bytes.utf8("{\"id\":7,\"text\":\"" + "x".repeat(100_000) + "\"}");

    assertThat(ItemNames.WITHOUT_KEY.name(row, 80)).isEqualTo("id=7");
  }
}
