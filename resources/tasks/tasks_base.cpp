// SPDX-License-Identifier: Apache-2.0
#include "resources/tasks/tasks_base.hpp"

#include "resources/handle/pending_requests.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/resource_names.hpp"
#include "resources/tasks/machine.hpp"

#include <utility>

namespace atomix {
namespace {

namespace tasks_proto = resources::tasks::proto;
using tasks_machine = resources::tasks::machine;
using resources::encode_op;
using resources::parse_reply;
using resources::reading;

// Of `Retry` and `Discard`.
template <class Operation>
Operation about(std::optional<index_t> number) {
  Operation op;
  if (number) op.set_task(number->value());
  return op;
}

}  // namespace

struct tasks_base::requests final : resources::pending_requests<void> {
  void on_event(index_t /*at*/, std::string_view event) override {
    if (const auto e = resources::decode_as<tasks_machine::events, tasks_proto::Ended>(event))
      settle(index_t{e->task()}, e->failed() ? absl::AbortedError(e->reason()) : absl::OkStatus());
  }
};

tasks_base::tasks_base(const std::shared_ptr<invoker>& session, const std::string& name)
    : handle(resources::session_for_name(session, name), name, type_name),
      running_(std::make_shared<requests>()) {
  running_->start(session, {name, type()});
}

future<index_t> tasks_base::submit_bytes(std::string content) const {
  tasks_proto::Submit op;
  op.set_content(std::move(content));
  return command<tasks_machine>(
      op, reading<tasks_proto::Submitted>([](const auto& reply) { return index_t{reply.task()}; }));
}

future<void> tasks_base::run_bytes(std::string content) const {
  tasks_proto::Submit op;
  op.set_content(std::move(content));
  op.set_reports(true);
  const promise<void> done{callbacks()};
  send_command(encode_op<tasks_machine::commands>(op), [running = running_, done](const auto& r) {
    const absl::StatusOr<tasks_proto::Submitted> submitted = parse_reply<tasks_proto::Submitted>(r);
    if (!submitted.ok()) return done.set(submitted.status());
    running->wait(index_t{submitted->task()}, done);
  });
  return done.get_future();
}

task_worker tasks_base::work_on_bytes(task_worker::body work) const {
  return {session(), {name(), type()}, std::move(work)};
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

future<tasks_config> tasks_base::configure(const tasks_config& wanted) const {
  if (wanted.tries_max == 0) {
    return ready_future<tasks_config>(
        absl::InvalidArgumentError("A task needs to be tried at least once."));
  }
  tasks_proto::Configure op;
  op.set_tries_max(wanted.tries_max);
  const auto config_in = [](const auto& reply) {
    return tasks_config{reply.tries_max()};
  };
  return command<tasks_machine>(op, reading<tasks_proto::Configuration>(config_in));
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
