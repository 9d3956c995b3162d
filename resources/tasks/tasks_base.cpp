// SPDX-License-Identifier: Apache-2.0
#include "resources/tasks/tasks_base.hpp"

#include "resources/handle/pending_requests.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/resource_names.hpp"
#include "resources/tasks/machine.hpp"

#include <algorithm>
#include <utility>

namespace atomix {
namespace {

namespace tasks_proto = resources::tasks::proto;
using tasks_machine = resources::tasks::machine;
using resources::encode_op;
using resources::parse_reply;
using resources::reading;

// Of `Retry`, `Discard` and `Cancel`.
template <class Operation>
Operation about(std::optional<index_t> number) {
  Operation op;
  if (number) op.set_task(number->value());
  return op;
}

// Without options it is a `Submit`, which every version of the type has.
absl::StatusOr<std::string> encode_submission(
    const invoker& session, std::string content, bool reports, const task_options& options) {
  using std::chrono::milliseconds;
  milliseconds delay = options.delay;
  if (delay.count() < 0) return absl::InvalidArgumentError("A delay must not be negative.");
  if (options.at) {
    const auto now = session.time_of_day();
    if (!now) return absl::FailedPreconditionError("This session has no time of day: use a delay.");
    delay = std::max(delay, std::chrono::ceil<milliseconds>(std::max(*options.at, *now) - *now));
  }
  if (delay.count() == 0 && options.key.text().empty()) {
    tasks_proto::Submit op;
    op.set_content(std::move(content));
    op.set_reports(reports);
    return encode_op<tasks_machine::commands>(op);
  }
  tasks_proto::Schedule op;
  op.set_content(std::move(content));
  op.set_reports(reports);
  op.set_delay_ms(static_cast<std::uint64_t>(delay.count()));
  op.set_key(options.key.text());
  return encode_op<tasks_machine::commands>(op);
}

absl::StatusOr<tasks_proto::Reconfigure> reconfiguration_of(const tasks_changes& c) {
  if (c.tries_max == 0U)
    return absl::InvalidArgumentError("A task needs to be tried at least once.");
  for (const auto& each : {c.pause, c.pause_max, c.time_limit, c.key_lifetime}) {
    if (each && each->count() < 0)
      return absl::InvalidArgumentError("The times of a list of tasks must not be negative.");
  }
  tasks_proto::Reconfigure op;
  if (c.tries_max) op.set_tries_max(*c.tries_max);
  if (c.pause) op.set_pause_ms(static_cast<std::uint64_t>(c.pause->count()));
  if (c.pause_max) op.set_pause_max_ms(static_cast<std::uint64_t>(c.pause_max->count()));
  if (c.time_limit) op.set_time_limit_ms(static_cast<std::uint64_t>(c.time_limit->count()));
  if (c.key_lifetime) op.set_key_lifetime_ms(static_cast<std::uint64_t>(c.key_lifetime->count()));
  return op;
}

tasks_config tasks_config_in(const tasks_proto::Configuration& reply) {
  using std::chrono::milliseconds;
  return {
      reply.tries_max(),
      milliseconds{reply.pause_ms()},
      milliseconds{reply.pause_max_ms()},
      milliseconds{reply.time_limit_ms()},
      milliseconds{reply.key_lifetime_ms()}};
}

}  // namespace

struct tasks_base::requests final : resources::pending_requests<void> {
  void on_event(index_t /*at*/, std::string_view event) override {
    const auto e = resources::decode_as<tasks_machine::events, tasks_proto::Ended>(event);
    if (!e) return;
    const index_t request{e->request() == 0 ? e->task() : e->request()};
    settle(request, e->failed() ? absl::AbortedError(e->reason()) : absl::OkStatus());
  }
  // The tasks stay.
  void on_denied(const resources::denial_notice& notice) override {
    if (!notice.may_read) fail_all(unknown_outcome(notice.error()));
  }
};

tasks_base::tasks_base(const std::shared_ptr<invoker>& session, const std::string& name)
    : handle(resources::session_for_name(session, name), name, type_name),
      running_(std::make_shared<requests>()) {
  running_->start(session, {name, type()});
}

future<index_t> tasks_base::submit_bytes(std::string content, const task_options& options) const {
  absl::StatusOr<std::string> op =
      encode_submission(*session(), std::move(content), false, options);
  if (!op.ok()) return ready_future<index_t>(op.status());
  return command<index_t>(*std::move(op), reading<tasks_proto::Submitted>([](const auto& reply) {
    return index_t{reply.task()};
  }));
}

future<void> tasks_base::run_bytes(std::string content, const task_options& options) const {
  absl::StatusOr<std::string> op = encode_submission(*session(), std::move(content), true, options);
  if (!op.ok()) return ready_future<void>(op.status());
  const promise<void> done{callbacks()};
  send_command(*std::move(op), [running = running_, done](const absl::StatusOr<outcome>& reply) {
    const absl::Status accepted = parse_reply<tasks_proto::Submitted>(reply).status();
    if (!accepted.ok()) return done.set(accepted);
    running->wait(reply->index, done);
  });
  return done.get_future();
}

task_worker tasks_base::work_on_bytes(
    task_worker::body work, const worker_options& options, task_worker::runs_on where) const {
  return {session(), {name(), type()}, std::move(work), options, where};
}

future<task_counts> tasks_base::counts(freshness level) const {
  return query<tasks_machine>(
      tasks_proto::GetCounts{},
      level,
      reading<tasks_proto::Counts>([](const tasks_proto::Counts& r) {
        return task_counts{r.waiting(), r.assigned(), r.failed(), r.workers()};
      }));
}

future<std::uint64_t> tasks_base::retry(std::optional<index_t> number) const {
  return command<tasks_machine>(
      about<tasks_proto::Retry>(number), reading(&tasks_proto::Count::tasks));
}

future<std::uint64_t> tasks_base::discard(std::optional<index_t> number) const {
  return command<tasks_machine>(
      about<tasks_proto::Discard>(number), reading(&tasks_proto::Count::tasks));
}

future<bool> tasks_base::cancel(index_t number) const {
  return command<tasks_machine>(
      about<tasks_proto::Cancel>(number), reading(&tasks_proto::Answer::yes));
}

future<tasks_config> tasks_base::configure(const tasks_config& wanted) const {
  auto all = reconfiguration_of(
      {wanted.tries_max, wanted.pause, wanted.pause_max, wanted.time_limit, wanted.key_lifetime});
  if (!all.ok()) return ready_future<tasks_config>(all.status());
  const tasks_config usual;
  if (wanted.pause != usual.pause || wanted.pause_max != usual.pause_max
      || wanted.time_limit != usual.time_limit || wanted.key_lifetime != usual.key_lifetime) {
    all->set_only_first(true);
    return command<tasks_machine>(*all, reading<tasks_proto::Configuration>(&tasks_config_in));
  }
  // Every version of the type has this one.
  tasks_proto::Configure op;
  op.set_tries_max(wanted.tries_max);
  return command<tasks_machine>(op, reading<tasks_proto::Configuration>(&tasks_config_in));
}

future<tasks_config> tasks_base::reconfigure(const tasks_changes& changes) const {
  const auto op = reconfiguration_of(changes);
  if (!op.ok()) return ready_future<tasks_config>(op.status());
  return command<tasks_machine>(*op, reading<tasks_proto::Configuration>(&tasks_config_in));
}

future<std::vector<listed_task<std::string>>> tasks_base::scan(
    index_t after, std::size_t limit, freshness level) const {
  tasks_proto::List op;
  op.set_after(after.value());
  op.set_limit(limit);
  return query<tasks_machine>(
      op, level, reading<tasks_proto::Tasks>([](const tasks_proto::Tasks& reply) {
        std::vector<listed_task<std::string>> all;
        for (const tasks_proto::ListedTask& t : reply.tasks()) {
          const auto stage = static_cast<task_stage>(t.stage());
          all.push_back({index_t{t.task()}, t.content(), stage, t.tries(), t.reason(), t.key()});
        }
        return all;
      }));
}

future<std::vector<failed_task<std::string>>> tasks_base::scan_failed(
    index_t after, std::size_t limit, freshness level) const {
  using list = std::vector<failed_task<std::string>>;
  tasks_proto::GetFailed op;
  op.set_after(after.value());
  op.set_limit(limit);
  return query<tasks_machine>(
      op, level, reading<tasks_proto::Failed>([](const tasks_proto::Failed& reply) {
        list all;
        for (const tasks_proto::FailedTask& t : reply.tasks())
          all.push_back({index_t{t.task()}, t.content(), t.tries(), t.reason()});
        return all;
      }));
}

}  // namespace atomix
