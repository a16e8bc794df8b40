import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A node of a generated program. */
record LawNode(Map<?, ?> fields) {
  String op() {
    return text("op");
  }

  String id() {
    return text("id");
  }

  Object data() {
    return fields.get("data");
  }

  boolean has(String name) {
    return fields.containsKey(name);
  }

  String text(String name) {
    return (String) fields.get(name);
  }

  int number(String name) {
    return ((Number) fields.get(name)).intValue();
  }

  List<LawNode> children() {
    return ((List<?>) fields.get("of")).stream().map(of -> new LawNode((Map<?, ?>) of)).toList();
  }

  String outcome(int call) {
    List<?> script = (List<?>) fields.get("script");
    return (String) script.get(Math.min(call, script.size()) - 1);
  }

  Object named(String name) {
    Map<Object, Object> input = new HashMap<>(fields);
    input.put("name", name);
    return input;
  }
}
