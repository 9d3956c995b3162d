// SPDX-License-Identifier: Apache-2.0
/// \file A client whose access rule keeps changing. It makes calls of all kinds, whatever the rule
/// is, and runs on the host of a client of the workload, whose network faults it shares.
#pragma once

#include "sim/service/operator/access/observed_session.hpp"
#include "sim/service/operator/access/store_tenant.hpp"
#include "sim/service/operator/context/standalone_client.hpp"

#include "resources/access/access.hpp"
#include "resources/barrier/barrier.hpp"
#include "resources/election/election.hpp"
#include "resources/group/group.hpp"
#include "resources/lock/lock.hpp"
#include "resources/queue/queue.hpp"
#include "resources/semaphore/semaphore.hpp"
#include "resources/tasks/tasks.hpp"
#include "resources/value/value.hpp"

#include <memory>
#include <optional>
#include <set>
#include <string>

namespace atomix::sim {

/// The resources of the tenants.
namespace guarded {
inline constexpr const char* prefix = "guarded/";
inline constexpr const char* value = "guarded/value";
inline constexpr const char* lock = "guarded/lock";
inline constexpr const char* queue = "guarded/queue";
inline constexpr const char* tasks = "guarded/tasks";
inline constexpr const char* election = "guarded/election";
inline constexpr const char* group = "guarded/group";
inline constexpr const char* barrier = "guarded/barrier";
inline constexpr const char* semaphore = "guarded/semaphore";
/// Tenants watch it as a value. The administrator uses it as a counter, and deletes it.
inline constexpr const char* disputed = "guarded/disputed";
}  // namespace guarded

class tenant {
 public:
  tenant(operator_context& context, std::string principal, std::size_t client);
  tenant(const tenant&) = delete;
  tenant& operator=(const tenant&) = delete;
  ~tenant() = default;

  /// Makes one random call.
  void act();
  /// Sends a write and a read, which may be in flight together with a change of the rules.
  void write_and_read();
  /// Starts every kind of waiting call. Tasks that the tenant gets from now on never end.
  void wait_for_all();

  [[nodiscard]] const std::string& principal() const { return principal_; }
  [[nodiscard]] const observations& trail() const { return session_->trail(); }
  [[nodiscard]] store_tenant& keys() { return keys_; }
  [[nodiscard]] const store_tenant& keys() const { return keys_; }
  /// Returns a resource at which a call still waits, or at which the tenant has not been told that
  /// its rule is now only `level`. Empty if there is none.
  [[nodiscard]] std::string waits_at(access_level level) const;
  /// Whether the listener of `wait_for_all` was registered, and then ended by a rule.
  [[nodiscard]] bool was_denied_events() const { return state_->was_denied_events; }
  /// The elements and tasks that the tenant has taken or done.
  [[nodiscard]] const std::set<std::string>& received() const { return state_->received; }
  /// The number of takes that may have removed an element which was then lost with the session.
  [[nodiscard]] std::size_t unknown_takes() const { return state_->unknown_takes; }

 private:
  /// Shared with callbacks, which may outlive the tenant.
  struct progress {
    std::set<std::string> received;
    std::size_t unknown_takes = 0;
    bool is_denied_work = true;
    bool keeps_tasks = false;
    // Since `wait_for_all`:
    bool listens = false;
    bool was_denied_events = false;
    bool is_member = false;
  };

  void act_as_administrator();
  void listen_and_join();
  void take();
  void acquire();
  void work();
  void watch(subscription& kept, const atomix::value<std::string>& of);

  operator_context& context_;
  const std::string principal_;
  prng rng_;
  std::uint64_t writes_ = 0;
  const std::shared_ptr<progress> state_ = std::make_shared<progress>();
  standalone_client client_;
  const std::shared_ptr<observed_session> session_;
  const atomix::value<std::string> value_{session_, guarded::value};
  const atomix::value<std::string> disputed_{session_, guarded::disputed};
  const atomix::lock lock_{session_, guarded::lock};
  const atomix::queue<> queue_{session_, guarded::queue};
  const atomix::tasks<> tasks_{session_, guarded::tasks};
  const atomix::election election_{session_, guarded::election};
  const atomix::group group_{session_, guarded::group};
  subscription changes_;
  subscription dispute_;
  std::optional<future<std::string>> taken_;
  std::optional<future<lock_grant>> acquired_;
  task_worker worker_;
  std::optional<future<void>> opened_;
  std::optional<future<fenced_grant>> permit_;
  listening removal_;
  store_tenant keys_;
};

}  // namespace atomix::sim
