// SPDX-License-Identifier: Apache-2.0
// `atomix counter VERB NAME ...`
#include "resources/counter/counter.hpp"

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/resources/resource_verbs.hpp"

namespace atomix::tools::counter_command {
namespace {

struct arguments : verb_arguments {
  std::int64_t number = 0;
  std::int64_t expect = 0;
};

subscription print_changes(const counter& of, const arguments& /*a*/, const line_sink& print) {
  return of.on_change([print](const counter_change& e) {
    print({{"index", e.index.value()}, {"old", e.old_value}, {"new", e.new_value}});
  });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  const verb_option take_number = takes::required("NUMBER", &arguments::number, "The new number");
  const verb_option take_operand = takes::required("NUMBER", &arguments::number, "The operand");
  resource_verbs<counter, arguments> verbs{
      app, exit_code, "counter", "One replicated 64-bit number, 0 at first"};
  verbs.add("get", "Print the number", {takes::level}, [](auto& n, auto& a) {
    return finish(a, n.get(a.level));
  });
  verbs.add("set", "Replace the number", {take_number}, [](auto& n, auto& a) {
    return finish(a, n.set(a.number));
  });
  verbs.add(
      "cas",
      "Set NUMBER if it is EXPECT now; exit code 1 if it is not",
      {takes::required("EXPECT", &arguments::expect, "What it must be now"),
       take_number,
       takes::no_as_answer},
      [](auto& n, auto& a) { return finish(a, n.compare_and_set(a.expect, a.number)); });
  verbs.add("add", "Add NUMBER and print the sum", {take_operand}, [](auto& n, auto& a) {
    return finish(a, n.add_and_get(a.number));
  });
  verbs.add(
      "get-and-add",
      "Add NUMBER and print what was there before",
      {take_operand},
      [](auto& n, auto& a) { return finish(a, n.get_and_add(a.number)); });
  verbs.add(
      "get-and-set",
      "Replace the number and print the one before",
      {take_operand},
      [](auto& n, auto& a) { return finish(a, n.get_and_set(a.number)); });
  verbs.add("increment", "Add 1 and print the sum", {}, [](auto& n, auto& a) {
    return finish(a, n.increment_and_get());
  });
  verbs.add("decrement", "Subtract 1 and print what remains", {}, [](auto& n, auto& a) {
    return finish(a, n.decrement_and_get());
  });
  verbs.add_delete();
  verbs.add_follow("watch", "Print each change: log index, old, new number", print_changes);
}

bench_operation bench_write(const client& c) {
  return [n = c.get<counter>("bench counter")](std::uint64_t, std::function<void(bool)> done) {
    n.increment_and_get().then(tells(std::move(done)));
  };
}

}  // namespace atomix::tools::counter_command
