// SPDX-License-Identifier: Apache-2.0
// `atomix multimap VERB NAME ...`
#include "resources/multimap/multimap.hpp"

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/read_in_parts.hpp"
#include "tools/cli/strict_arguments.hpp"
#include "tools/cli/value_argument.hpp"
#include "tools/resources/resource_verbs.hpp"

namespace atomix::tools::multimap_command {
namespace {

struct arguments : follow_arguments {
  std::string key;
  std::string value;
  std::optional<std::string> only;  // value or key
  std::chrono::milliseconds ttl{0};
  value_order order = value_order::insertion;
  consistency level = consistency::atomic;
};
using strings = multimap<>;
using multimap_verbs = resource_verbs<strings, arguments>;

void take_key(CLI::App& verb, arguments& into) {
  verb.add_option("KEY", into.key, "Key")->required();
}

int print_values(const arguments& a, const absl::StatusOr<std::vector<std::string>>& values) {
  if (!values.ok()) return show(a, values.status());
  std::vector<record> lines;
  for (const std::string& each : *values)
    lines.push_back({{"value", each}});
  print_table(a.output, {"value"}, lines);
  return values->empty() ? exit_no : exit_ok;
}

int print_entries(const strings& m, const arguments& a) {
  using entry = strings::entry;
  const auto all = read_in_parts<entry>([&](const entry* behind, std::size_t count) {
    const auto from = behind == nullptr ? std::nullopt : std::optional{*behind};
    return await(m.entries(from, count, a.level), a.timeout);
  });
  if (!all.ok()) return show(a, all.status());
  std::vector<record> lines;
  for (const auto& [key, value] : *all)
    lines.push_back({{"key", key}, {"value", value}});
  print_table(a.output, {"key", "value"}, lines);
  return exit_ok;
}

int configure(const strings& m, const arguments& a) {
  const auto now = await(m.configure({a.order}), a.timeout);
  if (!now.ok()) return show(a, now.status());
  const bool is_natural = now->order == value_order::natural;
  print_record(a.output, {{"order", std::string(is_natural ? "natural" : "insertion")}});
  return exit_ok;
}

const char* kind_of(const strings::event& e) {
  switch (e.kind) {
    case multimap_change::added:
      return "added";
    case multimap_change::removed:
      return e.expired ? "expired" : "removed";
    case multimap_change::cleared:
      return "cleared";
  }
  return "changed";
}

record line_of(const strings::event& e) {
  return {
      {"index", e.index.value()},
      {"change", std::string(kind_of(e))},
      e.entry ? field{"key", e.entry->first} : field{"key", {}},
      e.entry ? field{"value", e.entry->second} : field{"value", {}}};
}

subscription print_changes(const strings& of, const line_sink& print) {
  return of.on_change([print](const strings::event& e) { print(line_of(e)); });
}

void add_writes(multimap_verbs& verbs) {
  verbs.add(
      "put",
      "Add a value to a key; exit code 1 if it was there: then only its time to live is replaced",
      [](CLI::App& verb, arguments& into) {
        take_key(verb, into);
        add_value(verb, into.value, "Value");
        add_ttl(verb, into.ttl);
        into.failed = exit_no_answer;
      },
      [](const strings& m, const arguments& a) { return finish(a, m.put(a.key, a.value, a.ttl)); });
  verbs.add(
      "remove",
      "Remove all values of a key and print them, or one value; exit code 1 if there was none",
      [](CLI::App& verb, arguments& into) {
        take_key(verb, into);
        verb.add_option("VALUE", into.only, "Only this value");
        add_no_header(verb, into.output);
        into.failed = exit_no_answer;
      },
      [](const strings& m, const arguments& a) {
        if (a.only) return finish(a, m.remove(a.key, *a.only));
        return print_values(a, await(m.remove(a.key), a.timeout));
      });
  verbs.add(
      "remove-value",
      "Remove a value from all keys, print how many had it",
      [](CLI::App& verb, arguments& into) { add_value(verb, into.value, "Value"); },
      [](const strings& m, const arguments& a) { return finish(a, m.remove_value(a.value)); });
  verbs.add("clear", "Remove all entries", no_options, [](const strings& m, const arguments& a) {
    return finish(a, m.clear());
  });
  verbs.add(
      "configure",
      "Set the order of a key's values, unless that was done before; print the order",
      [](CLI::App& verb, arguments& into) {
        add_choice<value_order>(
            verb,
            "--order",
            into.order,
            {{"insertion", value_order::insertion}, {"natural", value_order::natural}},
            "insertion or natural: that of their bytes")
            ->type_name("ORDER");
      },
      configure);
}

void add_queries(multimap_verbs& verbs) {
  verbs.add(
      "get",
      "Print the values of a key; exit code 1 if there is none",
      [](CLI::App& verb, arguments& into) {
        take_key(verb, into);
        add_consistency(verb, into.level);
        add_no_header(verb, into.output);
        into.failed = exit_no_answer;
      },
      [](const strings& m, const arguments& a) {
        return print_values(a, await(m.get(a.key, a.level), a.timeout));
      });
  verbs.add(
      "contains",
      "Whether a key is there, or has a value; exit code 1 if not",
      [](CLI::App& verb, arguments& into) {
        take_key(verb, into);
        verb.add_option("VALUE", into.only, "This value");
        add_consistency(verb, into.level);
        into.failed = exit_no_answer;
      },
      [](const strings& m, const arguments& a) {
        return finish(
            a, a.only ? m.contains_entry(a.key, *a.only, a.level) : m.contains_key(a.key, a.level));
      });
  verbs.add(
      "size",
      "Print the number of values, of all keys or of one",
      [](CLI::App& verb, arguments& into) {
        verb.add_option("KEY", into.only, "Only this key");
        add_consistency(verb, into.level);
      },
      [](const strings& m, const arguments& a) {
        return finish(a, a.only ? m.count(*a.only, a.level) : m.size(a.level));
      });
  verbs.add(
      "entries",
      "Print all keys with their values",
      [](CLI::App& verb, arguments& into) {
        add_consistency(verb, into.level);
        add_no_header(verb, into.output);
      },
      print_entries);
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  multimap_verbs verbs{
      add_noun(app, "multimap", "A replicated map with several values to a key"), exit_code};
  add_writes(verbs);
  add_queries(verbs);
  verbs.add_follow_verb("watch", "Print each change: log index, kind, key, value", print_changes);
  verbs.add_delete();
}

bench_operation bench_write(const client& c) {
  return
      [m = c.get<strings>("bench multimap")](std::uint64_t number, std::function<void(bool)> done) {
        m.put(std::to_string(number % 1000), std::to_string(number)).then(tells(std::move(done)));
      };
}

}  // namespace atomix::tools::multimap_command
