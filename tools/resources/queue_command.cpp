// SPDX-License-Identifier: Apache-2.0
// `atomix queue VERB NAME ...`
#include "resources/queue/queue.hpp"

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/read_in_parts.hpp"
#include "tools/cli/value_argument.hpp"
#include "tools/resources/resource_verbs.hpp"

namespace atomix::tools::queue_command {
namespace {

struct arguments : follow_arguments {
  std::string element;
  std::uint64_t limit = queue_config{}.elements_max;
  std::chrono::milliseconds wait{0};
  consistency level = consistency::atomic;
};
using strings = queue<>;

void element_or_no(CLI::App& verb, arguments& into) {
  add_value(verb, into.element, "The element");
  into.failed = exit_no_answer;
}

// "No" is an answer: a failure needs another exit code.
void may_be_empty(CLI::App& /*verb*/, arguments& into) {
  into.failed = exit_no_answer;
}

void queried(CLI::App& verb, arguments& into) {
  add_consistency(verb, into.level);
}

int show_taken(const arguments& a, const absl::StatusOr<std::string>& taken) {
  if (!taken.ok()) return show(a, taken.status());
  return show(a, absl::StatusOr<std::optional<std::string>>{*taken});
}

// Waits until there is an answer, or a signal: then the session ends, and the request with it.
int wait_for_element(const future<std::string>& taken, const stop_signals& signals) {
  const auto news = std::make_shared<bell>();
  taken.then([news](const auto&) { news->ring(); });
  while (!taken.is_ready()) {
    wait_for_any({signals.fd(), news->fd()});
    news->clear();
    if (const auto signal = signals.take()) return 128 + *signal;
  }
  return exit_ok;
}

int take_or_stop(const arguments& a) {
  const stop_signals signals;
  std::optional<future<std::string>> taken;
  const int code = with_client(a, signals, [&](const client& c) {
    taken = c.get<strings>(a.name).take();
    return wait_for_element(*taken, signals);
  });
  // An element may have come at the last moment: it is in no queue any more.
  const bool is_over = taken && taken->is_ready();
  return is_over && (code == exit_ok || taken->get().ok()) ? show_taken(a, taken->get()) : code;
}

void add_take(CLI::App& noun, int& exit_code) {
  const auto a = std::make_shared<arguments>();
  CLI::App& verb = add_verb(
      noun,
      "take",
      "Remove and print the first element, or wait for one; exit code 1 if none came in time",
      *a);
  a->failed = exit_no_answer;
  add_duration(verb, "--wait", a->wait, "Give up after this long")->default_str("for ever");
  verb.callback([a, &verb, &exit_code] {
    if (verb.count("--wait") == 0) {
      exit_code = take_or_stop(*a);
      return;
    }
    exit_code = with_client(*a, [&](const client& c) {
      return show(*a, await(c.get<strings>(a->name).take(a->wait), a->wait + a->timeout));
    });
  });
}

int print_elements(const strings& q, const arguments& a) {
  using element = queued<std::string>;
  const auto all = read_in_parts<element>([&](const element* behind, std::size_t count) {
    return await(
        q.elements(behind == nullptr ? index_t{} : behind->place, count, a.level), a.timeout);
  });
  if (!all.ok()) return show(a, all.status());
  std::vector<record> lines;
  for (const auto& each : *all)
    lines.push_back({{"value", each.element}});
  print_table(a.output, {"value"}, lines);
  return exit_ok;
}

int configure(const strings& q, const arguments& a) {
  const auto now = await(q.configure({a.limit}), a.timeout);
  if (!now.ok()) return show(a, now.status());
  return show(a, absl::StatusOr<std::uint64_t>{now->elements_max});
}

const char* kind_of(queue_change kind) {
  switch (kind) {
    case queue_change::added:
      return "added";
    case queue_change::removed:
      return "removed";
    case queue_change::cleared:
      return "cleared";
  }
  return "changed";
}

record line_of(const strings::event& e) {
  return {
      {"index", e.index.value()},
      {"change", std::string(kind_of(e.kind))},
      e.element ? field{"value", *e.element} : field{"value", {}}};
}

subscription print_changes(const strings& of, const line_sink& print) {
  return of.on_change([print](const strings::event& e) { print(line_of(e)); });
}

using queue_verbs = resource_verbs<strings, arguments>;

void add_writes(queue_verbs& verbs) {
  verbs.add(
      "offer",
      "Add an element at the end",
      [](CLI::App& verb, arguments& into) { add_value(verb, into.element, "The element"); },
      [](const strings& q, const arguments& a) { return finish(a, q.offer(a.element)); });
  verbs.add(
      "poll",
      "Remove and print the first element; exit code 1 if there is none",
      may_be_empty,
      [](const strings& q, const arguments& a) { return finish(a, q.poll()); });
  verbs.add(
      "remove",
      "Remove the first element that is equal; exit code 1 if there is none",
      element_or_no,
      [](const strings& q, const arguments& a) { return finish(a, q.remove(a.element)); });
  verbs.add("clear", "Remove all elements", no_options, [](const strings& q, const arguments& a) {
    return finish(a, q.clear());
  });
  verbs.add(
      "configure",
      "Limit the number of elements, unless that was done before; print the limit",
      [](CLI::App& verb, arguments& into) {
        verb.add_option("--limit", into.limit, "Maximum number of elements")->capture_default_str();
      },
      configure);
}

void add_queries(queue_verbs& verbs) {
  verbs.add(
      "peek",
      "Print the first element, which stays; exit code 1 if there is none",
      [](CLI::App& verb, arguments& into) {
        queried(verb, into);
        may_be_empty(verb, into);
      },
      [](const strings& q, const arguments& a) { return finish(a, q.peek(a.level)); });
  verbs.add(
      "contains",
      "Whether an element is there; exit code 1 if not",
      [](CLI::App& verb, arguments& into) {
        element_or_no(verb, into);
        queried(verb, into);
      },
      [](const strings& q, const arguments& a) {
        return finish(a, q.contains(a.element, a.level));
      });
  verbs.add(
      "size", "Print the number of elements", queried, [](const strings& q, const arguments& a) {
        return finish(a, q.size(a.level));
      });
  verbs.add(
      "values",
      "Print all elements in order",
      [](CLI::App& verb, arguments& into) {
        queried(verb, into);
        add_no_header(verb, into.output);
      },
      print_elements);
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  CLI::App& noun = add_noun(app, "queue", "A replicated queue, first in, first out");
  queue_verbs verbs{noun, exit_code};
  add_writes(verbs);
  add_take(noun, exit_code);
  add_queries(verbs);
  verbs.add_follow_verb("watch", "Print each change: log index, kind, element", print_changes);
  verbs.add_delete();
}

// As many come as go.
bench_operation bench_write(const client& c) {
  return [q = c.get<strings>("bench queue")](std::uint64_t number, std::function<void(bool)> done) {
    if (number % 2 == 0) return q.offer(std::to_string(number)).then(tells(std::move(done)));
    q.poll().then(tells(std::move(done)));
  };
}

}  // namespace atomix::tools::queue_command
