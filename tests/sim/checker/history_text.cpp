// SPDX-License-Identifier: Apache-2.0
#include "tests/sim/checker/history_text.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"

#include <map>

namespace atomix::checker {
namespace {

// NOLINTNEXTLINE(misc-no-recursion): the values of the tests are shallow.
std::string json_of(const value& v) {
  if (v.is_nil()) return "null";
  if (v.as<keyword>() != nullptr) return cat("\"", plain_text_of(v), "\"");
  std::string inner;
  if (const auto* const items = v.items()) {
    for (const value& item : *items)
      append(inner, inner.empty() ? "" : ", ", json_of(item));
    return cat("[", inner, "]");
  }
  const auto* const map = v.as<dictionary>();
  if (map == nullptr) return to_text(v);
  for (const auto& [key, content] : map->entries)
    append(inner, inner.empty() ? "" : ", ", json_of(key), ": ", json_of(content));
  return cat("{", inner, "}");
}

value fields_of(std::vector<std::pair<value, value>> fields) {
  for (auto& [name, content] : fields)
    name = value::word(plain_text_of(name));
  return value::map_of(std::move(fields));
}

std::string flat_line(const operation& op) {
  const value ret = op.known == certainty::ok ? value{op.ret} : value{-1};
  return cat(
      R"({"call": )",
      op.call,
      R"(, "ret": )",
      json_of(ret),
      ", ",
      json_of(
          fields_of(
              {{"p", op.process}, {"f", op.f}, {"a", value::of({op.argument})}, {"r", op.result}}))
          .substr(1),
      "\n");
}

}  // namespace

std::vector<std::string> in_every_format(const history& h) {
  std::map<std::size_t, std::vector<value>> events;  // by position
  std::string flat;
  for (const operation& op : h.operations) {
    events[op.call] = {op.process, value::word("invoke"), value::word(op.f), op.argument};
    if (op.known == certainty::ok)
      events[op.ret] = {op.process, value::word("ok"), value::word(op.f), op.result};
    flat += flat_line(op);
  }
  std::string maps;
  std::string tuples;
  std::string json;
  std::string log;
  for (const auto& [position, e] : events) {
    const value map = fields_of({{"process", e[0]}, {"type", e[1]}, {"f", e[2]}, {"value", e[3]}});
    append(maps, to_text(map), "\n");
    append(tuples, to_text(value::of(e)), "\n");
    append(json, json_of(map), "\n");
    log += "INFO jepsen.util -";
    for (const value& word : e)
      append(log, "\t", to_text(word));
    log += "\n";
  }
  return {maps, tuples, json, flat, log};
}

}  // namespace atomix::checker
