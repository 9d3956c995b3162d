// SPDX-License-Identifier: Apache-2.0
// `atomix multimap VERB NAME ...`
#include "resources/multimap/multimap.hpp"

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/read_in_parts.hpp"
#include "tools/cli/resources/resource_verbs.hpp"
#include "tools/cli/resources/verb_output.hpp"

namespace atomix::tools::multimap_command {
namespace {

struct arguments : verb_arguments {
  std::string key;
  std::optional<std::string> only;  // the value or the key to select
  std::string order = "insertion";
};
using strings = multimap<>;
using multimap_verbs = resource_verbs<strings, arguments>;

verb_option take_key() {
  return takes::required("KEY", &arguments::key, "Key");
}

int print_values(const arguments& a, const future<std::vector<std::string>>& pending) {
  const auto values = await(pending, a.timeout);
  const int code = show_column(a, values, "value");
  return values.ok() && values->empty() ? exit_no : code;
}

int print_entries(const strings& m, const arguments& a) {
  using entry = strings::entry;
  const auto read_part = [&](const entry* behind, std::size_t count) {
    const auto from = behind == nullptr ? std::nullopt : std::optional{*behind};
    return await(m.entries(from, count, a.level), a.timeout);
  };
  const auto all = read_in_parts<entry>(
      read_part, [](const entry& e) { return e.first.size() + e.second.size(); });
  return show_entries(a, all);
}

int remove(const strings& m, const arguments& a) {
  return a.only ? finish(a, m.remove(a.key, *a.only)) : print_values(a, m.remove(a.key));
}

int contains(const strings& m, const arguments& a) {
  if (a.only) return finish(a, m.contains_entry(a.key, *a.only, a.level));
  return finish(a, m.contains_key(a.key, a.level));
}

int configure(const strings& m, const arguments& a) {
  const value_order order = a.order == "natural" ? value_order::natural : value_order::insertion;
  const auto now = await(m.configure({order}), a.timeout);
  if (!now.ok()) return show(a, now.status());
  const std::string present = now->order == value_order::natural ? "natural" : "insertion";
  if (now->order != order) {
    return fail(
        "Nothing was changed: the order stays '" + present
        + "', because only the first `configure` of a multimap counts.");
  }
  print_record(a.output, {{"order", present}});
  return exit_ok;
}

subscription print_changes(const strings& of, const arguments& /*a*/, const line_sink& print) {
  return of.on_change([print](const strings::event& e) {
    print(
        {{"index", e.index.value()},
         change_of(e),
         e.entry ? field{"key", e.entry->first} : field{"key", {}},
         e.entry ? field{"value", e.entry->second} : field{"value", {}}});
  });
}

void add_writes(multimap_verbs& verbs) {
  verbs.add(
      "put",
      "Add a value to a key; exit code 1 if it was there: then only its time to live is replaced",
      {take_key(), takes::value("Value"), takes::ttl, takes::no_as_answer},
      [](auto& m, auto& a) { return finish(a, m.put(a.key, a.value, a.ttl)); });
  verbs.add(
      "remove",
      "Remove all values of a key and print them, or one value; exit code 1 if there was none",
      {take_key(),
       takes::option("VALUE", &arguments::only, "Only this value"),
       takes::no_header,
       takes::no_as_answer},
      remove);
  verbs.add(
      "remove-value",
      "Remove a value from all keys, print how many had it",
      {takes::value("Value")},
      [](auto& m, auto& a) { return finish(a, m.remove_value(a.value)); });
  verbs.add(
      "clear", "Remove all entries", {}, [](auto& m, auto& a) { return finish(a, m.clear()); });
  verbs.add(
      "configure",
      "Set the order of a key's values, and print it; fails if another one was set before",
      {takes::option(
          "--order",
          &arguments::order,
          "insertion or natural: that of their bytes",
          {.shows_default = true, .type_name = "ORDER", .choices = {"insertion", "natural"}})},
      configure);
}

void add_queries(multimap_verbs& verbs) {
  verbs.add(
      "get",
      "Print the values of a key; exit code 1 if there is none",
      {take_key(), takes::level, takes::no_header, takes::no_as_answer},
      [](auto& m, auto& a) { return print_values(a, m.get(a.key, a.level)); });
  verbs.add(
      "contains",
      "Whether a key is there, or has a value; exit code 1 if not",
      {take_key(),
       takes::option("VALUE", &arguments::only, "This value"),
       takes::level,
       takes::no_as_answer},
      contains);
  verbs.add(
      "size",
      "Print the number of values, of all keys or of one",
      {takes::option("KEY", &arguments::only, "Only this key"), takes::level},
      [](auto& m, auto& a) {
        return finish(a, a.only ? m.count(*a.only, a.level) : m.size(a.level));
      });
  verbs.add(
      "entries",
      "Print all keys with their values",
      {takes::level, takes::no_header},
      print_entries);
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  multimap_verbs verbs{app, exit_code, "multimap", "A replicated map with several values to a key"};
  add_writes(verbs);
  add_queries(verbs);
  verbs.add_follow("watch", "Print each change: log index, kind, key, value", print_changes);
  verbs.add_delete();
}

bench_operation bench_write(const client& c) {
  return
      [m = c.get<strings>("bench multimap")](std::uint64_t number, std::function<void(bool)> done) {
        m.put(std::to_string(number % 1000), std::to_string(number)).then(tells(std::move(done)));
      };
}

}  // namespace atomix::tools::multimap_command
