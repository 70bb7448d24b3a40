package io.gleaner.faults.judge;

import java.util.List;

/**
 * A sample of {@link OpenedFilesE2E} for the default stages.
 *
 * <p>It needs only strace, Python and Perl.
 */
class OpenedFilesIT extends OpenedFilesE2E {
  @Override
  String selection() {
    return "shell-common|python-module-beside|perl-include-option|quiet-(cut|pipe-zcat-head-with-a-message|python-logging)";
  }

  @Override
  List<String> requiredPrograms() {
    return List.of("strace", "python3", "perl");
  }
}
