package io.gleaner.coordinator.results.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.results.output.OutputPlace.Shown;
import io.gleaner.coordinator.results.output.OutputPrinter.OutputClosedException;
import io.gleaner.coordinator.results.output.OutputPrinter.Screen;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class OutputPrinterTest {
  @TempDir private Path folder;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @Test
  void outputsAreTheirBytesAndNothingElse() {
    byte[] raw = {(byte) 0xFF, 0, '\n'};
    String large = "large".repeat(40_000);
    try (OutputPrinter printer = printer(out, false)) {
      print(printer, "x", "no newline");
      print(printer, "x", "");
      printer.print(Bytes.utf8("x"), Bytes.wrap(raw), Shown.NOTHING);
      print(printer, "x", large);
      print(printer, "x", "last\n");
      printer.flush();
    }
    ByteArrayOutputStream expected = new ByteArrayOutputStream();
    expected.writeBytes("no newline".getBytes(UTF_8));
    expected.writeBytes(raw);
    expected.writeBytes((large + "last\n").getBytes(UTF_8));
    assertThat(out.toByteArray()).isEqualTo(expected.toByteArray());
  }

  @Test
  void tagsAreAsGnuParallelPrintsThem() {
    // printf 'a b\0nl\nb\0' | parallel -0 -k --tag 'echo l1; echo; printf l2'
    try (OutputPrinter printer = printer(out, true)) {
      print(printer, "a b", "l1\n\nl2");
      print(printer, "nl\nb", "l1\n\nl2");
      print(printer, "empty", "");
      printer.flush();
    }
    assertThat(out.toString(UTF_8))
        .isEqualTo("a b\tl1\na b\t\na b\tl2nl\nb\tl1\nnl\nb\t\nnl\nb\tl2");
  }

  @Test
  void aCombinationIsTaggedWithItsValuesAndOtherJsonAsItIs() {
    // parallel -k --tag echo {2} ::: 'a b' ::: 1
    try (OutputPrinter printer = printer(out, true)) {
      print(printer, "[\"a b\",\"1\"]", "1\n");
      print(printer, "[1, 2]", "x\n");
      printer.flush();
    }
    assertThat(out.toString(UTF_8)).isEqualTo("a b 1\t1\n[1, 2]\tx\n");
  }

  @Test
  void aClosedReaderIsItsOwnKindOfError() throws Exception {
    Path pipe = folder.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Process reader = new ProcessBuilder("sh", "-c", "head -c 1 < " + pipe).start();
    try (OutputStream toReader = new FileOutputStream(pipe.toFile());
        OutputPrinter printer = printer(toReader, false)) {
      assertThatThrownBy(
              () -> {
                // More than the reader takes and the pipe holds together.
                for (int i = 0; i < 100; i++) {
                  print(printer, "x", "x".repeat(10_000));
                }
              })
          .isInstanceOf(OutputClosedException.class)
          .hasMessage("Standard output was closed by its reader.");
    }
    assertThat(reader.waitFor()).isZero();
  }

  @Test
  void aFullDiskIsASentence() throws IOException {
    try (OutputStream full = new FileOutputStream("/dev/full");
        OutputPrinter printer = printer(full, false)) {
      print(printer, "x", "x");
      assertThatThrownBy(printer::flush)
          .isInstanceOfSatisfying(
              GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.PERMANENT))
          .hasMessage("Cannot write standard output: No space left on device.");
    }
  }

  private static void print(OutputPrinter printer, String item, String output) {
    printer.print(Bytes.utf8(item), Bytes.utf8(output), Shown.NOTHING);
  }

  private static OutputPrinter printer(OutputStream out, boolean tag) {
    return new OutputPrinter(out, tag, Screen.NONE, OutputPlace.UNKNOWN);
  }
}
