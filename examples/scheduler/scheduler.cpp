// SPDX-License-Identifier: Apache-2.0
#include "scheduler.hpp"

#include <caf/event_based_actor.hpp>

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <atomix/caf.hpp>
#include <atomix/counter.hpp>
#include <atomix/election.hpp>
#include <atomix/group.hpp>
#include <atomix/tasks.hpp>

namespace scheduler {
namespace {

using namespace std::chrono_literals;
using absl::StatusOr;
using atomix::index_t;
using job_list = atomix::tasks<std::int64_t>;
using job_offer = atomix::resource_work<atomix::assigned_task<std::int64_t>>;
struct elected;
struct lost;

struct shared {
  atomix::context& context;
  bug planted;
  atomix::resource_actor<atomix::election> election;
  atomix::resource_actor<atomix::group> workers;
  atomix::resource_actor<atomix::counter> next_job;
  atomix::resource_actor<job_list> jobs;
};

/// While it leads, it plans a job at each tick: find workers, read, confirm, submit, advance.
class planner : public caf::event_based_actor {
 public:
  planner(caf::actor_config& config, shared s) : event_based_actor(config), s_(std::move(s)) {}

  caf::behavior make_behavior() override {
    atomix::request(this, s_.election, [me = address()](auto& e) {
      return e.on_lost(atomix::as_events<lost>(me));
    }).then([this](const StatusOr<std::shared_ptr<atomix::listening>>&) { tick(); });
    return {
        [this](const atomix::resource_event<index_t, elected>& epoch) { epoch_ = epoch.value; },
        [this](const atomix::resource_event<index_t, lost>&) { step_down(); },
        [this](caf::tick_atom) { tick(); }};
  }

 private:
  void rest() { delayed_send(this, 200ms, caf::tick_atom::value); }

  void step_down() {
    if (s_.planted == bug::acts_after_losing_leadership) return;
    epoch_ = {};
    is_candidate_ = false;
  }

  void tick() {
    if (!is_candidate_) return enter();
    if (epoch_.is_none()) return rest();
    atomix::request(this, s_.workers, [](auto& group) {
      return group.members();
    }).then([this](const StatusOr<std::vector<atomix::group_member>>& all) {
      all.ok() && !all->empty() ? read_next_job() : rest();
    });
  }

  void enter() {
    const auto run = [me = address(), name = s_.context.name()](auto& election) {
      return election.run(name, atomix::as_events<elected>(me));
    };
    atomix::request(this, s_.election, run).then([this](const absl::Status& how) {
      is_candidate_ = how.ok();
      rest();
    });
  }

  void read_next_job() {
    atomix::request(this, s_.next_job, [](auto& counter) {
      return counter.get();
    }).then([this](const StatusOr<std::int64_t>& job) {
      job.ok() ? confirm(*job, epoch_) : rest();
    });
  }

  // Another process may lead by now: this one may have been paused or cut off.
  void confirm(std::int64_t job, index_t epoch) {
    if (s_.planted == bug::acts_after_losing_leadership) return submit(job, epoch);
    atomix::request(this, s_.election, [epoch](auto& election) {
      return election.is_leader(epoch);
    }).then([=, this](const StatusOr<bool>& leads) {
      leads.value_or(false) ? submit(job, epoch) : rest();
    });
  }

  // After a crash or an unknown outcome the job is submitted again. The key makes that harmless.
  void submit(std::int64_t job, index_t epoch) {
    const std::string key = s_.planted == bug::repeated_submit ? "" : std::to_string(job);
    atomix::request(this, s_.jobs, [job, key](auto& jobs) {
      return jobs.submit(job, {.key = key});
    }).then([=, this](const StatusOr<index_t>& task) { task.ok() ? advance(job, epoch) : rest(); });
  }

  void advance(std::int64_t job, index_t epoch) {
    atomix::request(this, s_.next_job, [job](auto& next) {
      return next.compare_and_set(job, job + 1);
    }).then([=, this](const StatusOr<bool>& advanced) {
      if (advanced.value_or(false))
        s_.context.log(absl::StrCat("planned job ", job, " in epoch ", epoch.value()));
      rest();
    });
  }

  shared s_;
  bool is_candidate_ = false;
  index_t epoch_;  // none: it does not lead
};

atomix::future<void> write_without_sync(atomix::context& c, const std::string& content) {
  return c.with_files([content, path = c.directory() + "/total"](atomix::raft::file_system& files) {
    auto file = files.open(path, atomix::raft::open_mode::existing);
    return file.ok() ? (*file)->write(0, content) : file.status();
  });
}

/// Does jobs, and reports each one when its new total is on disk.
class worker : public caf::event_based_actor {
 public:
  worker(caf::actor_config& config, shared s, std::uint64_t total)
      : event_based_actor(config), s_(std::move(s)), total_(total) {}

  caf::behavior make_behavior() override {
    // After an error the worker starts by itself in the next session.
    atomix::request(this, s_.jobs, [me = address()](auto& jobs) {
      return jobs.work(atomix::as_work(me));
    }).then([this](const StatusOr<std::shared_ptr<atomix::task_worker>>&) { join_group(); });
    return {[this](const job_offer& job) { work(job); }, [this](caf::tick_atom) { join_group(); }};
  }

 private:
  void join_group() {
    atomix::request(this, s_.workers, [](auto& group) {
      return group.join();
    }).then([this](const StatusOr<atomix::group_member>& member) {
      if (!member.ok()) delayed_send(this, 1s, caf::tick_atom::value);
    });
  }

  void work(const job_offer& job) {
    atomix::context& c = s_.context;
    const std::string total = std::to_string(++total_);
    const bool syncs = s_.planted != bug::missing_sync;
    const auto written = syncs ? c.write_file("total", total) : write_without_sync(c, total);
    written.then([&c, job, total](const absl::Status& how) {
      const auto& [task, tries, number] = job.value;
      if (how.ok())
        c.log(absl::StrCat("did job ", number, " as task ", task.value(), ", total ", total));
      job.done.set(how);
    });
  }

  shared s_;
  std::uint64_t total_;
};

atomix::task<StatusOr<std::uint64_t>> read_total(atomix::context& c) {
  const StatusOr<std::string> text = co_await c.read_file("total");
  std::uint64_t total = 0;
  absl::Status how = text.status();
  if (absl::IsNotFound(how)) how = co_await c.write_file("total", "0");
  if (text.ok() && !absl::SimpleAtoi(*text, &total)) how = absl::DataLossError("total is damaged");
  if (!how.ok()) co_return how;
  co_return total;
}

atomix::task<absl::Status> serve(atomix::context& c, bug planted) {
  const StatusOr<std::uint64_t> total = co_await read_total(c);
  if (!total.ok()) co_return total.status();
  c.log(absl::StrCat("starts with total ", *total));

  caf::actor_system& system = c.actor_system();
  const shared s{
      c,
      planted,
      atomix::spawn_resource(system, c.get<atomix::election>("planner")),
      atomix::spawn_resource(system, c.get<atomix::group>("workers")),
      atomix::spawn_resource(system, c.get<atomix::counter>("next job")),
      atomix::spawn_resource(system, c.get<job_list>("jobs"))};
  const caf::actor planning = system.spawn<planner>(s);
  const caf::actor working = system.spawn<worker>(s, *total);

  const absl::Status stopped = co_await c.stop_requested();
  caf::anon_send_exit(planning, caf::exit_reason::user_shutdown);
  caf::anon_send_exit(working, caf::exit_reason::user_shutdown);
  co_return stopped;
}

}  // namespace

atomix::program_function program(bug planted) {
  return [planted](atomix::context& c) {
    return serve(c, planted);
  };
}

}  // namespace scheduler
