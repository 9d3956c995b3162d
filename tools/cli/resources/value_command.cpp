// SPDX-License-Identifier: Apache-2.0
// `atomix value VERB NAME ...`
#include "resources/value/value.hpp"

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/resources/resource_verbs.hpp"
#include "tools/cli/resources/verb_output.hpp"

namespace atomix::tools::value_command {
namespace {

struct arguments : verb_arguments {
  std::string expect;
  bool expect_unset = false;
};

int compare_and_set(const value<>& v, const arguments& a) {
  const auto expect = a.expect_unset ? std::nullopt : std::optional<std::string>{a.expect};
  return finish(a, v.compare_and_set(expect, a.value, a.ttl));
}

subscription print_changes(const value<>& of, const arguments& /*a*/, const line_sink& print) {
  return of.on_change([print](const value<>::change& e) {
    print({{"index", e.index.value()}, or_null("old", e.old_value), or_null("new", e.new_value)});
  });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  resource_verbs<value<>, arguments> verbs{app, exit_code, "value", "One replicated value"};
  verbs.add(
      "get",
      "Print the value; exit code 1 if it is unset",
      {takes::level, takes::no_as_answer},
      [](auto& v, auto& a) { return finish(a, v.get(a.level)); });
  verbs.add(
      "set",
      "Replace the value",
      {takes::value("The new value"), takes::ttl},
      [](auto& v, auto& a) { return finish(a, v.set(a.value, a.ttl)); });
  verbs.add(
      "cas",
      "Set VALUE if the value is EXPECT; exit code 1 if it is not",
      {takes::required("EXPECT", &arguments::expect, "What the value must be now"),
       takes::value("The new value"),
       takes::option(
           "--expect-unset", &arguments::expect_unset, "It must be unset (EXPECT is ignored)"),
       takes::ttl,
       takes::no_as_answer},
      compare_and_set);
  verbs.add(
      "get-and-set",
      "Replace the value and print the one before",
      {takes::value("The new value"), takes::ttl},
      [](auto& v, auto& a) { return finish_exchange(a, v.get_and_set(a.value, a.ttl)); });
  verbs.add("unset", "Forget the value; listeners stay", {}, [](auto& v, auto& a) {
    return finish(a, v.unset());
  });
  verbs.add_delete();
  verbs.add_follow("watch", "Print each change: log index, old, new value", print_changes);
}

bench_operation bench_write(const client& c) {
  return [v = c.get<value<>>("bench value")](std::uint64_t number, std::function<void(bool)> done) {
    v.set(std::to_string(number)).then(tells(std::move(done)));
  };
}

}  // namespace atomix::tools::value_command
