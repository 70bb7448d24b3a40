package io.gleaner.coordinator.applied.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.gleaner.coordinator.applied.manifest.Findings.Position;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.NonPrintableStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.ConstructorException;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ParserException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.representer.StandardRepresenter;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;
import org.snakeyaml.engine.v2.schema.JsonSchema;

/** Parses a YAML or JSON file into documents whose fields know their line and column. */
public final class YamlDocuments {
  /** The maximum file size, which equals the Kubernetes API server's limit for one request. */
  public static final int MOST_BYTES = 3 << 20;

  /** The maximum nesting depth. Real manifests stay far below it. */
  private static final int MAX_DEPTH = 100;

  /**
   * Limits how many values the aliases of one document may repeat in total, so that a few lines
   * cannot expand into billions of values.
   */
  private static final int MAX_ALIASED_VALUES = 10_000;

  /** Marks an unquoted value, whose type {@link PlainScalar} determines later. */
  private static final Tag PLAIN = new Tag("plain");

  private static final LoadSettings SETTINGS =
      LoadSettings.builder()
          .setCodePointLimit(MOST_BYTES)
          .setMaxAliasesForCollections(MAX_ALIASED_VALUES)
          .setAllowDuplicateKeys(true)
          .setSchema(
              new FailsafeSchema() {
                @Override
                public ScalarResolver getScalarResolver() {
                  return (text, plain) -> !plain ? Tag.STR : text.equals("<<") ? Tag.MERGE : PLAIN;
                }
              })
          .build();

  private final Findings findings;
  private final List<ManifestField> documents = new ArrayList<>();
  private final Set<Node> seen = new HashSet<>();

  /** The position in the file at which the text now being parsed begins. */
  private Position textStart = Position.START;

  /** The parser's latest position, used for errors that have no position of their own. */
  private Position lastRead = Position.START;

  private int repeated;

  private YamlDocuments(Findings findings) {
    this.findings = findings;
  }

  /**
   * Parses a YAML or JSON file and returns its non-empty documents in order. A syntax error is
   * recorded in {@code findings} and ends the parsing. To have an oversized file rejected, the
   * caller needs to pass only its first {@link #MOST_BYTES} + 1 bytes.
   */
  public static List<ManifestField> read(byte[] file, Findings findings) {
    if (file.length > MOST_BYTES) {
      String large =
          "the file has more than %s MiB, which no API server would take either. Items of a"
              + " WorkQueueJob can go in a separate file (spec.items.file).";
      findings.problem(Position.START, "", large.formatted(MOST_BYTES >> 20));
      return List.of();
    }
    String text = text(file).orElse(null);
    if (text == null) {
      findings.problem(Position.START, "", "the file is not in UTF-8. Save it as UTF-8.");
      return List.of();
    }
    YamlDocuments reader = new YamlDocuments(findings);
    try {
      String rest = text;
      while (!rest.isEmpty()) {
        rest = reader.read(rest);
      }
    } catch (ConstructorException e) {
      findings.problem(reader.position(e.getProblemMark()), "", e.getProblem());
    } catch (MarkedYamlEngineException e) {
      Position at = reader.position(e.getProblemMark().or(e::getContextMark));
      Position begun = reader.position(e.getContextMark().or(e::getProblemMark));
      findings.problem(at, "", SyntaxErrors.explain(e, text, at, begun));
    } catch (ReaderException e) {
      findings.problem(
          SyntaxErrors.positionOf(e.getCodePoint(), text),
          "",
          SyntaxErrors.forbiddenCharacter(e.getCodePoint()));
    } catch (YamlEngineException e) {
      findings.problem(reader.lastRead, "", SyntaxErrors.explain(e, text, reader.lastRead));
    }
    return reader.documents;
  }

  /**
   * Decodes a file by YAML's rules, which suit what editors and PowerShell save: it is UTF-8 unless
   * a byte order mark says otherwise. Returns empty if the file is not valid in that encoding.
   */
  public static Optional<String> text(byte[] file) {
    try (Reader reader = new YamlUnicodeReader(new ByteArrayInputStream(file))) {
      return Optional.of(reader.readAllAsString());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** Returns a value as one document in kubectl's style: in blocks, and with sorted fields. */
  public static String write(JsonNode json) {
    DumpSettings settings =
        DumpSettings.builder()
            .setDefaultFlowStyle(FlowStyle.BLOCK)
            .setSplitLines(false)
            .setNonPrintableStyle(NonPrintableStyle.ESCAPE)
            .setSchema(
                new JsonSchema() {
                  @Override
                  public ScalarResolver getScalarResolver() {
                    return (text, plain) -> plain ? PlainScalar.tagWhenWritten(text) : Tag.STR;
                  }
                })
            .build();
    ObjectMapper sorting =
        new ObjectMapper()
            .registerModule(new SimpleModule().addAbstractTypeMapping(Map.class, TreeMap.class));
    StandardRepresenter quotingLines =
        new StandardRepresenter(settings) {
          @Override
          protected Node representScalar(Tag tag, String value, ScalarStyle style) {
            // The library writes a block of lines that it cannot read back if one has U+0085.
            return super.representScalar(
                tag, value, style == ScalarStyle.LITERAL ? ScalarStyle.DOUBLE_QUOTED : style);
          }
        };
    return new Dump(settings, quotingLines).dumpToString(sorting.convertValue(json, Object.class));
  }

  /**
   * Parses documents and returns the text that remains to be parsed. Text remains when one JSON
   * object follows another without a {@code ---} separator, which YAML does not allow.
   */
  private String read(String text) {
    Composer composer = new Composer(SETTINGS, depthLimitedParser(text));
    try {
      while (composer.hasNext()) {
        Node document = composer.next();
        repeated = 0;
        ManifestField read = field(document, "", "", position(document.getStartMark()));
        if (read.isSet()) {
          documents.add(read);
        }
      }
      return "";
    } catch (ParserException e) {
      int next = e.getProblemMark().map(Mark::getIndex).orElse(0);
      String rest = text.substring(text.offsetByCodePoints(0, next));
      if (!rest.startsWith("{") || !e.getProblem().startsWith("expected '<document start>'")) {
        throw e;
      }
      textStart = position(e.getProblemMark());
      return rest;
    }
  }

  private Position position(Optional<Mark> mark) {
    int line = mark.map(Mark::getLine).orElse(0);
    int column = mark.map(Mark::getColumn).orElse(0) + (line == 0 ? textStart.column() : 1);
    return new Position(textStart.line() + line, column);
  }

  /**
   * Returns a parser that limits the nesting depth, because the library builds its tree recursively
   * and could overflow the stack.
   */
  private ParserImpl depthLimitedParser(String text) {
    return new ParserImpl(SETTINGS, new StreamReader(SETTINGS, text)) {
      private int depth;

      @Override
      public Event next() {
        Event event = super.next();
        lastRead = position(event.getStartMark());
        depth += event instanceof CollectionStartEvent ? 1 : 0;
        depth -= event instanceof CollectionEndEvent ? 1 : 0;
        if (depth > MAX_DEPTH) {
          String why = "this is nested deeper than %s levels.".formatted(MAX_DEPTH);
          throw unreadable(event.getStartMark(), why);
        }
        return event;
      }
    };
  }

  /** Creates the exception for an error that stops the parsing of the whole file. */
  private static ConstructorException unreadable(Optional<Mark> at, String why) {
    return new ConstructorException("", Optional.empty(), why, at);
  }

  private ManifestField field(Node node, String path, String name, Position at) {
    Optional<Mark> start = node.getStartMark();
    if (node.isRecursive()) {
      String anchor = String.valueOf(node.getAnchor().orElseThrow());
      throw unreadable(start, "*%s refers to itself.".formatted(anchor));
    }
    if (!seen.add(node) && ++repeated > MAX_ALIASED_VALUES) {
      String many = "%s: up to here aliases repeat more than %s values; write them out.";
      throw unreadable(start, many.formatted(path, MAX_ALIASED_VALUES));
    }
    Map<String, ManifestField> parts = new LinkedHashMap<>();
    JsonNode json;
    if (node instanceof ScalarNode scalar) {
      if (ManifestField.isData(path)
          && !scalar.getTag().equals(PLAIN)
          && !scalar.getTag().getValue().startsWith(Tag.PREFIX)) {
        // A password that begins with ! is parsed as a tag, so this message must not show the tag.
        throw unreadable(start, path + ": a value that begins with ! needs quotation marks.");
      }
      json = scalar(scalar);
    } else if (node instanceof SequenceNode list) {
      requireTag(node, Tag.SEQ);
      for (Node item : list.getValue()) {
        String number = String.valueOf(parts.size());
        // Each item of a List is an object of its own, so the paths of its fields start afresh.
        String itemPath = path.equals("items") ? "" : path + "[" + number + "]";
        parts.put(number, field(item, itemPath, number, position(item.getStartMark())));
      }
      json =
          JsonNodeFactory.instance
              .arrayNode()
              .addAll(parts.values().stream().map(ManifestField::json).toList());
    } else {
      requireTag(node, Tag.MAP);
      for (NodeTuple tuple : ((MappingNode) node).getValue()) {
        add(tuple, path.isEmpty() ? "" : path + ".", parts);
      }
      // Sort the fields and drop nulls, so that equal objects serialize to equal text.
      ObjectNode object = JsonNodeFactory.instance.objectNode();
      new TreeMap<>(parts)
          .values().stream()
              .filter(ManifestField::isSet)
              .forEach(it -> object.set(it.name(), it.json()));
      json = object;
    }
    return new ManifestField(findings, path, name, at, position(start), json, parts);
  }

  /**
   * Adds one field to the fields of its object, and records an error if the name is a duplicate.
   */
  private void add(NodeTuple tuple, String pathPrefix, Map<String, ManifestField> parts) {
    String name = tuple.getKeyNode() instanceof ScalarNode key ? key.getValue() : "";
    Position at = position(tuple.getKeyNode().getStartMark());
    ManifestField first =
        parts.putIfAbsent(name, field(tuple.getValueNode(), pathPrefix + name, name, at));
    if (first != null) {
      String twice = "the field %s appears twice: here and in line %s. Remove one of them.";
      findings.problem(at, "", twice.formatted(name, first.at().line()));
    }
  }

  private static JsonNode scalar(ScalarNode scalar) {
    if (scalar.getTag().equals(Tag.STR)) {
      return TextNode.valueOf(scalar.getValue());
    }
    JsonNode json = PlainScalar.of(scalar.getValue());
    if (!scalar.getTag().equals(PLAIN)) {
      requireTag(scalar, PlainScalar.tag(json));
    }
    return json;
  }

  private static void requireTag(Node node, Tag expected) {
    if (!node.getTag().equals(expected)) {
      String why = "the tag %s is not known here.".formatted(node.getTag().getValue());
      throw unreadable(node.getStartMark(), why);
    }
  }
}
