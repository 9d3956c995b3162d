// SPDX-License-Identifier: Apache-2.0
// `atomix set VERB NAME ...`
#include "resources/set/set.hpp"

#include "tools/cli/arguments.hpp"
#include "tools/cli/bench_operation.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/follow.hpp"
#include "tools/cli/read_in_parts.hpp"
#include "tools/cli/value_argument.hpp"

namespace atomix::tools::set_command {
namespace {

struct arguments : follow_arguments {
  std::string element;
  std::chrono::milliseconds ttl{0};
  consistency level = consistency::atomic;
};
using set_body = int (*)(const set<>&, const arguments&);

// What a verb takes besides the name of the set.
struct shape {
  bool element =
      false;  // then the answer may be "no": exit code 1, so that a failure needs another
  bool ttl = false;
  bool query = false;
};

CLI::App& add(
    CLI::App& noun,
    int& exit_code,
    const char* name,
    const char* description,
    std::pair<shape, set_body> how) {
  const auto a = std::make_shared<arguments>();
  CLI::App& verb = add_verb(noun, name, description, *a);
  if (how.first.element) {
    add_value(verb, a->element, "The element");
    a->failed = exit_no_answer;
  }
  if (how.first.ttl) add_ttl(verb, a->ttl);
  if (how.first.query) add_consistency(verb, a->level);
  on_call<arguments>(
      verb, a, exit_code, [body = how.second](const client& c, const arguments& args) {
        return body(c.get<set<>>(args.name), args);
      });
  return verb;
}

int values(const set<>& s, const arguments& a) {
  const auto all = read_in_parts<std::string>([&](const std::string* behind, std::size_t count) {
    if (count == 0) return await(s.values(a.level), a.timeout);
    const auto from = behind == nullptr ? std::nullopt : std::optional{*behind};
    return await(s.values_after(from, count, a.level), a.timeout);
  });
  if (!all.ok()) return show(a, all.status());
  std::vector<record> lines;
  for (const std::string& each : *all)
    lines.push_back({{"value", each}});
  print_table(a.output, {"value"}, lines);
  return exit_ok;
}

void add_values(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  CLI::App& verb = add_verb(noun, "values", "Print all elements, in the order of their bytes", *a);
  add_consistency(verb, a->level);
  add_no_header(verb, a->output);
  on_call<arguments>(verb, a, exit_code, [](const client& c, const arguments& args) {
    return values(c.get<set<>>(args.name), args);
  });
}

const char* kind_of(const set<>::event& e) {
  switch (e.kind) {
    case set_change::added:
      return "added";
    case set_change::removed:
      return e.expired ? "expired" : "removed";
    case set_change::cleared:
      return "cleared";
  }
  return "changed";
}

record line_of(const set<>::event& e) {
  const field element = e.element ? field{"value", *e.element} : field{"value", {}};
  return {{"index", e.index.value()}, {"change", std::string(kind_of(e))}, element};
}

subscription print_changes(const set<>& of, const line_sink& print) {
  return of.on_change([print](const set<>::event& e) { print(line_of(e)); });
}

void add_watch(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  CLI::App& verb = add_verb(noun, "watch", "Print each change: log index, kind, element", *a);
  add_follow(verb, *a);
  verb.callback([a, &exit_code] {
    exit_code = follow(*a, [&](const client& c, const line_sink& print) {
      return print_changes(c.get<set<>>(a->name), print);
    });
  });
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(app, "set", "A replicated set of values");
  add(noun,
      exit_code,
      "add",
      "Add an element; exit code 1 if it was there: then only its time to live is replaced",
      {{.element = true, .ttl = true}, [](const set<>& s, const arguments& a) {
         return finish(a, s.add(a.element, a.ttl));
       }});
  add(noun,
      exit_code,
      "remove",
      "Remove an element; exit code 1 if it was not there",
      {{.element = true}, [](const set<>& s, const arguments& a) {
         return finish(a, s.remove(a.element));
       }});
  add(noun,
      exit_code,
      "contains",
      "Whether an element is there; exit code 1 if not",
      {{.element = true, .query = true}, [](const set<>& s, const arguments& a) {
         return finish(a, s.contains(a.element, a.level));
       }});
  add(noun,
      exit_code,
      "size",
      "Print the number of elements",
      {{.query = true}, [](const set<>& s, const arguments& a) {
         return finish(a, s.size(a.level));
       }});
  add_values(noun, exit_code);
  add(noun, exit_code, "clear", "Remove all elements", {{}, [](const set<>& s, const arguments& a) {
                                                          return finish(a, s.clear());
                                                        }});
  add(noun,
      exit_code,
      "delete",
      "Delete the resource with its listeners",
      {{}, [](const set<>& s, const arguments& a) {
         return finish(a, s.remove());
       }});
  add_watch(noun, exit_code);
}

bench_operation bench_write(const client& c) {
  return [s = c.get<set<>>("bench set")](std::uint64_t number, std::function<void(bool)> done) {
    s.add(std::to_string(number)).then(tells(std::move(done)));
  };
}

}  // namespace atomix::tools::set_command
