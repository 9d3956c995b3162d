// SPDX-License-Identifier: Apache-2.0
// `atomix queue VERB NAME ...`
#include "resources/machine/backlog_limit.hpp"
#include "resources/queue/element_return.hpp"
#include "resources/queue/queue.hpp"

#include <absl/strings/substitute.h>

#include <algorithm>
#include <csignal>

#include "tools/cli/bench_operation.hpp"
#include "tools/cli/read_in_parts.hpp"
#include "tools/cli/resources/resource_verbs.hpp"
#include "tools/cli/resources/verb_output.hpp"

namespace atomix::tools::queue_command {
namespace {

struct arguments : verb_arguments {
  std::uint64_t limit = queue_config{}.elements_max;
  std::optional<std::chrono::milliseconds> wait;
};
using strings = queue<>;
using bytes = std::optional<std::string>;

// Waits for the answer. A signal withdraws the request instead.
int wait_for_element(const future<bytes>& taken, const stop_signals& signals, const arguments& a) {
  const auto news = std::make_shared<bell>();
  taken.then([news](const auto&) { news->ring(); });
  const auto until =
      std::chrono::steady_clock::now() + a.wait.value_or(std::chrono::milliseconds{0}) + a.timeout;
  while (!taken.is_ready()) {
    if (a.wait && std::chrono::steady_clock::now() >= until) {
      taken.cancel();
      return show(a, no_answer(*a.wait + a.timeout));
    }
    wait_for_any(
        {signals.fd(), news->fd(), reader_gone_fd()},
        a.wait ? std::optional{std::chrono::milliseconds{100}} : std::nullopt);
    news->clear();
    if (const auto signal = is_reader_gone() ? std::optional{SIGPIPE} : signals.take()) {
      taken.cancel();
      // An element may be on its way.
      static_cast<void>(taken.get_for(std::min(a.timeout, std::chrono::milliseconds{1000})));
      return 128 + *signal;
    }
  }
  return exit_ok;
}

// Gives an element back if it cannot be printed. Unlike an offer, that works above the quota and
// above the limit of the queue.
int print_removed(const std::string& element, const arguments& a) {
  const int code = is_reader_gone()
                       ? 128 + SIGPIPE
                       : check_output(show(a, absl::StatusOr<bytes>{element}), a.failed);
  if (code == exit_ok) return code;
  const int returned = with_client(a, [&](const client& c) {
    const auto back = std::make_shared<resources::queue::element_return>(c.session(), a.name);
    back->start(element);
    const absl::Status how = await(back->returned(), a.timeout);
    return how.ok() ? exit_ok : fail(a, how);
  });
  say(returned == exit_ok ? "The element was not printed, and is back in the queue."
                          : "The element was not printed, and may be lost. It is: " + element);
  return code;
}

int remove_first(const arguments& a, const std::function<future<bytes>(const strings&)>& remove) {
  const stop_signals signals;
  std::optional<future<bytes>> taken;
  const int code = with_client(a, signals, [&](const client& c) {
    taken = remove(c.get<strings>(a.name));
    return wait_for_element(*taken, signals, a);
  });
  if (!taken || !taken->is_ready()) return code;
  // An element may have arrived at the last moment. It has left the queue, so it must be printed.
  if (const bytes element = taken->get().value_or(bytes{})) return print_removed(*element, a);
  return code == exit_ok ? check_output(show(a, taken->get()), a.failed) : code;
}

int take(const arguments& a) {
  return remove_first(a, [&a](const strings& q) {
    if (a.wait) return q.take(*a.wait);
    return resources::decoded<bytes>(q.take(), [](const std::string& e) { return bytes{e}; });
  });
}

int poll(const arguments& given) {
  arguments a = given;
  a.wait = std::chrono::milliseconds{0};
  return remove_first(a, [](const strings& q) { return q.poll(); });
}

int offer(const strings& q, const arguments& a) {
  const absl::Status how = await(q.offer(a.value), a.timeout);
  const int code = show(a, how);
  return absl::IsResourceExhausted(how) && certainty_of(how) == certainty::not_done ? exit_no
                                                                                    : code;
}

int print_elements(const strings& q, const arguments& a) {
  using element = queued<std::string>;
  const auto read_part = [&](const element* behind, std::size_t count) {
    return await(
        q.elements(behind == nullptr ? index_t{} : behind->place, count, a.level), a.timeout);
  };
  const auto all =
      read_in_parts<element>(read_part, [](const element& e) { return e.element.size(); });
  return show_table(a, all, {"value"}, [](const element& e) { return table_row{e.element}; });
}

int configure(const strings& q, const arguments& a) {
  const auto now = await(q.configure({a.limit}), a.timeout);
  if (!now.ok()) return show(a, now.status());
  if (now->elements_max != a.limit) {
    return fail(
        absl::Substitute(
            "Nothing was changed: the limit stays $0, because only the first `configure` of a "
            "queue "
            "counts.",
            now->elements_max));
  }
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
      "offer",
      "Add an element at the end; exit code 1 if the queue is full",
      {takes::value("The element"), takes::no_as_answer},
      offer);
  verbs.add_program(
      "poll",
      "Remove and print the first element; exit code 1 if there is none",
      {takes::no_as_answer},
      poll);
  verbs.add(
      "remove",
      "Remove the first element that is equal; exit code 1 if there is none",
      {takes::value("The element"), takes::no_as_answer},
      [](auto& q, auto& a) { return finish(a, q.remove(a.value)); });
  verbs.add(
      "clear", "Remove all elements", {}, [](auto& q, auto& a) { return finish(a, q.clear()); });
  verbs.add(
      "configure",
      "Limit the number of elements, and print the limit; fails if another one was set before",
      {takes::option(
          "--limit",
          &arguments::limit,
          "Maximum number of elements",
          {.shows_default = true, .check = must_be::number(1, resources::backlog_items_max)})},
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

// Offers and polls alternate, so that the queue stays small.
bench_operation bench_write(const client& c) {
  return [q = c.get<strings>("bench queue")](std::uint64_t number, std::function<void(bool)> done) {
    if (number % 2 == 0) return q.offer(std::to_string(number)).then(tells(std::move(done)));
    q.poll().then(tells(std::move(done)));
  };
}

}  // namespace atomix::tools::queue_command
