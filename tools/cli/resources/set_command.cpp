// SPDX-License-Identifier: Apache-2.0
// `atomix set VERB NAME ...`
#include "resources/set/set.hpp"

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/read_in_parts.hpp"
#include "tools/cli/resources/resource_verbs.hpp"
#include "tools/cli/resources/verb_output.hpp"

namespace atomix::tools::set_command {
namespace {

int print_values(const set<>& s, const verb_arguments& a) {
  const auto read_part = [&](const std::string* behind, std::size_t count) {
    const auto from = behind == nullptr ? std::nullopt : std::optional{*behind};
    return await(s.values_after(from, count, a.level), a.timeout);
  };
  const auto all =
      read_in_parts<std::string>(read_part, [](const std::string& value) { return value.size(); });
  return show_column(a, all, "value");
}

subscription print_changes(const set<>& of, const verb_arguments& /*a*/, const line_sink& print) {
  const set<>::listener print_event = [print](const set<>::event& e) {
    print({{"index", e.index.value()}, change_of(e), or_null("value", e.element)});
  };
  return of.on_change(print_event);
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  resource_verbs<set<>> verbs{app, exit_code, "set", "A replicated set of values"};
  verbs.add(
      "add",
      "Add an element; exit code 1 if it was there: then only its time to live is replaced",
      {takes::value("The element"), takes::ttl, takes::no_as_answer},
      [](auto& s, auto& a) { return finish(a, s.add(a.value, a.ttl)); });
  verbs.add(
      "remove",
      "Remove an element; exit code 1 if it was not there",
      {takes::value("The element"), takes::no_as_answer},
      [](auto& s, auto& a) { return finish(a, s.remove(a.value)); });
  verbs.add(
      "contains",
      "Whether an element is there; exit code 1 if not",
      {takes::value("The element"), takes::level, takes::no_as_answer},
      [](auto& s, auto& a) { return finish(a, s.contains(a.value, a.level)); });
  verbs.add("size", "Print the number of elements", {takes::level}, [](auto& s, auto& a) {
    return finish(a, s.size(a.level));
  });
  verbs.add(
      "values",
      "Print all elements, in the order of their bytes",
      {takes::level, takes::no_header},
      print_values);
  verbs.add(
      "clear", "Remove all elements", {}, [](auto& s, auto& a) { return finish(a, s.clear()); });
  verbs.add_delete();
  verbs.add_follow("watch", "Print each change: log index, kind, element", print_changes);
}

bench_operation bench_write(const client& c) {
  return [s = c.get<set<>>("bench set")](std::uint64_t number, std::function<void(bool)> done) {
    s.add(std::to_string(number)).then(tells(std::move(done)));
  };
}

}  // namespace atomix::tools::set_command
