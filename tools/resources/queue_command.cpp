// SPDX-License-Identifier: Apache-2.0
// `atomix queue VERB NAME ...`
#include "resources/queue/queue.hpp"

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/read_in_parts.hpp"
#include "tools/resources/resource_verbs.hpp"
#include "tools/resources/verb_output.hpp"

namespace atomix::tools::queue_command {
namespace {

struct arguments : verb_arguments {
  std::uint64_t limit = queue_config{}.elements_max;
  std::optional<std::chrono::milliseconds> wait;
};
using strings = queue<>;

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

int take(const arguments& a) {
  if (!a.wait) return take_or_stop(a);
  return with_client(a, [&](const client& c) {
    return show(a, await(c.get<strings>(a.name).take(*a.wait), *a.wait + a.timeout));
  });
}

int print_elements(const strings& q, const arguments& a) {
  using element = queued<std::string>;
  const auto all = read_in_parts<element>([&](const element* behind, std::size_t count) {
    return await(
        q.elements(behind == nullptr ? index_t{} : behind->place, count, a.level), a.timeout);
  });
  return show_table(a, all, {"value"}, [](const element& e) { return table_row{e.element}; });
}

int configure(const strings& q, const arguments& a) {
  const auto now = await(q.configure({a.limit}), a.timeout);
  if (!now.ok()) return show(a, now.status());
  return show(a, absl::StatusOr<std::uint64_t>{now->elements_max});
}

subscription print_changes(const strings& of, const arguments& /*a*/, const line_sink& print) {
  const strings::listener print_event = [print](const strings::event& e) {
    print({{"index", e.index.value()}, change_of(e), or_null("value", e.element)});
  };
  return of.on_change(print_event);
}

void add_writes(resource_verbs<strings, arguments>& verbs) {
  verbs.add(
      "offer", "Add an element at the end", {takes::value("The element")}, [](auto& q, auto& a) {
        return finish(a, q.offer(a.value));
      });
  verbs.add(
      "poll",
      "Remove and print the first element; exit code 1 if there is none",
      {takes::no_as_answer},
      [](auto& q, auto& a) { return finish(a, q.poll()); });
  verbs.add(
      "remove",
      "Remove the first element that is equal; exit code 1 if there is none",
      {takes::value("The element"), takes::no_as_answer},
      [](auto& q, auto& a) { return finish(a, q.remove(a.value)); });
  verbs.add(
      "clear", "Remove all elements", {}, [](auto& q, auto& a) { return finish(a, q.clear()); });
  verbs.add(
      "configure",
      "Limit the number of elements, unless that was done before; print the limit",
      {takes::option(
          "--limit", &arguments::limit, "Maximum number of elements", {.shows_default = true})},
      configure);
  verbs.add_program(
      "take",
      "Remove and print the first element, or wait for one; exit code 1 if none came in time",
      {takes::option("--wait", &arguments::wait, "Give up after this long"), takes::no_as_answer},
      take);
}

}  // namespace

void add_to(CLI::App& app, int& exit_code) {
  resource_verbs<strings, arguments> verbs{
      app, exit_code, "queue", "A replicated queue, first in, first out"};
  add_writes(verbs);
  verbs.add(
      "peek",
      "Print the first element, which stays; exit code 1 if there is none",
      {takes::level, takes::no_as_answer},
      [](auto& q, auto& a) { return finish(a, q.peek(a.level)); });
  verbs.add(
      "contains",
      "Whether an element is there; exit code 1 if not",
      {takes::value("The element"), takes::level, takes::no_as_answer},
      [](auto& q, auto& a) { return finish(a, q.contains(a.value, a.level)); });
  verbs.add("size", "Print the number of elements", {takes::level}, [](auto& q, auto& a) {
    return finish(a, q.size(a.level));
  });
  verbs.add(
      "values", "Print all elements in order", {takes::level, takes::no_header}, print_elements);
  verbs.add_follow("watch", "Print each change: log index, kind, element", print_changes);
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
