// SPDX-License-Identifier: Apache-2.0
// A user's callbacks throw. Each exception is reported, and fails only the work of its callback.
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/bus/bus.hpp"
#include "resources/handle/callback_guard.hpp"
#include "resources/tasks/tasks.hpp"
#include "resources/value/value.hpp"

#include "raft/base/callback_site.hpp"
#include "raft/base/check.hpp"

#include <stdexcept>
#include <string>
#include <utility>

namespace atomix::sim {
struct unreadable_value {};
}  // namespace atomix::sim

template <>
struct atomix::codec<atomix::sim::unreadable_value> {
  static std::string encode(const sim::unreadable_value& /*value*/) { return "?"; }
  static absl::StatusOr<sim::unreadable_value> decode(std::string_view bytes) {
    throw std::string{bytes};  // NOLINT(*-exception-baseclass): users throw anything
  }
};

namespace atomix::sim {
namespace {

/// While it lives, exceptions of callbacks are no violations.
class callback_drill final : public callback_listener {
 public:
  explicit callback_drill(drill_cluster& cluster)
      : cluster_(cluster), before_(listen_to_callbacks(this)) {}
  callback_drill(const callback_drill&) = delete;
  callback_drill& operator=(const callback_drill&) = delete;
  ~callback_drill() override { listen_to_callbacks(before_); }

  void on_thrown(const std::string& sentence) override { reported_ += sentence; }

  void throw_in_continuation() {
    const future<void> written = value<std::string>{session_, "text"}.set("1");
    const promise<void> next;
    written.then([](const absl::Status&) { throw "text"; });  // NOLINT(*-catch-by-reference)
    written.then([next](const absl::Status& status) { next.set(status); });
    cluster_.value_of("the next continuation", next.get_future());
    expect_report("A continuation threw const char*: text");
  }

  void throw_in_codec() {
    const value<unreadable_value> odd{session_, "odd"};
    cluster_.value_of("set", odd.set(unreadable_value{}));
    expect_failure(cluster_.finish(odd.get_and_set(std::nullopt)).status(), "A codec threw");
    expect_report("A codec threw std::string: ?");
    const auto decode = [] {
      resources::decode_one<unreadable_value>("!").IgnoreError();
    };
    decode();
    expect_report("A codec threw std::string: !");
    resources::run_callback({"A listener", "news"}, decode);
    expect_report("A codec in a callback of 'news' threw std::string: !");
  }

  void throw_in_consumer() {
    const bus messages{session_, "bus"};
    cluster_.value_of("open", messages.open(cluster_.context().new_address().to_string()));
    const bus_consumer consumer = messages.consume(
        "topic", [](const std::string&) -> absl::StatusOr<std::string> { throw 7; });
    cluster_.value_of("consume", consumer.ready());
    expect_failure(cluster_.finish(messages.send("topic", "")).status(), "A consumer threw int");
    expect_report("A consumer of 'bus' threw int");
  }

  /// That is a way to fail a task, which is then tried again.
  void throw_in_task_handler() {
    const tasks<> list{session_, "tasks"};
    const auto tries = std::make_shared<int>(0);
    const task_worker worker = list.work([tries](const assigned_task<std::string>&) {
      if (++*tries == 1) throw std::runtime_error{"first"};
      if (*tries == 2) throw 2;
      return absl::OkStatus();
    });
    cluster_.value_of("a task", list.run("task"));
    cluster_.expect("a task is tried until its handler returns", *tries == 3);
    expect_report("");
  }

  void break_an_invariant() const {
    bool has_passed = false;
    try {
      resources::run_callback({"A listener"}, [] { throw check_abort{}; });
    } catch (const check_abort&) {
      has_passed = true;
    }
    cluster_.expect("a broken invariant is not caught with the exceptions of users", has_passed);
  }

 private:
  void expect_report(const char* sentence) {
    cluster_.expect_text("the report", std::exchange(reported_, {}), sentence);
  }
  void expect_failure(const absl::Status& got, const char* words) const {
    cluster_.expect_error("the call", got, absl::StatusCode::kInternal, words);
    cluster_.expect("its outcome is unknown", certainty_of(got) == certainty::unknown);
  }

  drill_cluster& cluster_;
  callback_listener* before_;
  std::string reported_;
  const std::shared_ptr<actors::session> session_ = cluster_.connect();
};

}  // namespace

void run_callback_drill(operator_context& context, prng /*chance*/) {
  drill_cluster cluster{context};
  if (!cluster.found(1)) return;
  run_expiry_drill(cluster);
  run_waiting_drill(cluster);
  if (!context.world.halted()) run_delivery_drill(context);
  callback_drill drill{cluster};
  drill.throw_in_continuation();
  drill.throw_in_codec();
  drill.throw_in_consumer();
  drill.throw_in_task_handler();
  drill.break_an_invariant();
  run_worker_drill(cluster);
}

}  // namespace atomix::sim
