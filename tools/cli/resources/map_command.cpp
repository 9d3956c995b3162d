// SPDX-License-Identifier: Apache-2.0
// `atomix map VERB NAME ...`
#include "resources/map/map.hpp"

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/read_in_parts.hpp"
#include "tools/cli/resources/resource_verbs.hpp"
#include "tools/cli/resources/verb_output.hpp"

namespace atomix::tools::map_command {
namespace {

struct arguments : verb_arguments {
  std::string key;
  std::optional<std::string> expect;
};
using table = map<>;
using map_verbs = resource_verbs<table, arguments>;

verb_option take_key() {
  return takes::required("KEY", &arguments::key, "Key");
}

verb_option take_if() {
  return takes::option(
      "--if", &arguments::expect, "Only if the value is this now", {.type_name = "VALUE"});
}

int put_if_absent(const table& m, const arguments& a) {
  const auto there = await(m.put_if_absent(a.key, a.value, a.ttl), a.timeout);
  if (!there.ok()) return show(a, there.status());
  return show(a, absl::StatusOr<bool>{!there->has_value()});
}

int remove(const table& m, const arguments& a) {
  if (a.expect) return finish(a, m.remove(a.key, *a.expect));
  return finish(a, m.remove(a.key));
}

int replace(const table& m, const arguments& a) {
  if (a.expect) return finish(a, m.replace(a.key, *a.expect, a.value, a.ttl));
  return finish(a, m.replace(a.key, a.value, a.ttl));
}

int print_entries(const table& m, const arguments& a) {
  using entry = table::entry_list::value_type;
  const auto read_part = [&](const entry* behind, std::size_t count) {
    const auto key = behind == nullptr ? std::nullopt : std::optional{behind->first};
    return await(m.entries_after(key, count, a.level), a.timeout);
  };
  const auto all = read_in_parts<entry>(
      read_part, [](const entry& e) { return e.first.size() + e.second.size(); });
  return show_entries(a, all);
}

subscription print_changes(const table& of, const arguments& a, const line_sink& print) {
  const auto listener = [print](const table::event& e) {
    print(
        {{"index", e.index.value()},
         change_of(e),
         or_null("key", e.key),
         or_null("old", e.old_value),
         or_null("new", e.new_value)});
  };
  return a.key.empty() ? of.on_change(listener) : of.on_change(a.key, listener);
}

void add_queries(map_verbs& verbs) {
  verbs.add(
      "get",
      "Print the value of a key; exit code 1 if there is none",
      {take_key(), takes::level, takes::no_as_answer},
      [](auto& m, auto& a) { return finish(a, m.get(a.key, a.level)); });
  verbs.add(
      "contains",
      "Whether a key is there; exit code 1 if not",
      {take_key(), takes::level, takes::no_as_answer},
      [](auto& m, auto& a) { return finish(a, m.contains_key(a.key, a.level)); });
  verbs.add("size", "Print the number of entries", {takes::level}, [](auto& m, auto& a) {
    return finish(a, m.size(a.level));
  });
  verbs.add(
      "keys",
      "Print all keys, in the order of their bytes",
      {takes::level, takes::no_header},
      [](auto& m, auto& a) { return show_column(a, await(m.keys(a.level), a.timeout), "key"); });
  verbs.add(
      "entries",
      "Print all keys with their values",
      {takes::level, takes::no_header},
      print_entries);
}

void add_writes(map_verbs& verbs) {
  verbs.add(
      "put",
      "Write an entry",
      {take_key(), takes::value("Value"), takes::ttl},
      [](auto& m, auto& a) { return finish(a, m.set(a.key, a.value, a.ttl)); });
  verbs.add(
      "get-and-put",
      "Write an entry and print the value before",
      {take_key(), takes::value("Value"), takes::ttl},
      [](auto& m, auto& a) { return finish_exchange(a, m.put(a.key, a.value, a.ttl)); });
  verbs.add(
      "put-if-absent",
      "Write an entry unless the key is there; exit code 1 if it is",
      {take_key(), takes::value("Value"), takes::ttl, takes::no_as_answer},
      put_if_absent);
  verbs.add(
      "replace",
      "Write an entry if the key is there, and print the value before; exit code 1 if not",
      {take_key(), takes::value("Value"), takes::ttl, takes::no_as_answer, take_if()},
      replace);
  verbs.add(
      "remove",
      "Remove an entry and print its value; exit code 1 if there was none",
      {take_key(), takes::no_as_answer, take_if()},
      remove);
  verbs.add(
      "clear", "Remove all entries", {}, [](auto& m, auto& a) { return finish(a, m.clear()); });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  map_verbs verbs{app, exit_code, "map", "A replicated map"};
  add_queries(verbs);
  add_writes(verbs);
  verbs.add_delete();
  verbs.add_follow(
      "watch",
      "Print each change: log index, kind, key, old, new value",
      print_changes,
      {takes::option("KEY", &arguments::key, "Only changes of this key")});
}

bench_operation bench_write(const client& c) {
  return [m = c.get<table>("bench map")](std::uint64_t number, std::function<void(bool)> done) {
    m.set(std::to_string(number), "value").then(tells(std::move(done)));
  };
}

}  // namespace atomix::tools::map_command
