// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::leadership`: runs a function while, and only while, this process leads.
#pragma once

#include "resources/election/election.hpp"
#include "resources/group/group.hpp"
#include "resources/lock/lock.hpp"

#include <concepts>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <type_traits>
#include <utility>

namespace atomix {
namespace resources {
struct contest;

namespace detail {
template <class Lead, class... First>
using result_of_leader =
    std::invoke_result_t<Lead&, First..., std::stop_token, const fenced_grant&>;
template <class Lead, class... First>
concept can_lead = std::is_void_v<result_of_leader<Lead, First...>>
                   || std::same_as<result_of_leader<Lead, First...>, future<void>>;
}  // namespace detail
}  // namespace resources

/// The work of a leader. It gets `First...`, a `std::stop_token` and the `fenced_grant`.
/// - A function that returns nothing runs on a thread of its own, and may block.
/// - A function that returns a `future<void>` is called like a callback, and works until that
///   future is ready: see `context::until` and `spawn_until`.
///
/// It must end within a tenth of the session timeout after the stop request. Then it has ended
/// before another process gets the grant. It must not release the grant itself.
template <class... First>
struct leader_function {
  /// The common form of both kinds.
  using body = std::function<future<void>(First..., std::stop_token, const fenced_grant&)>;

  // NOLINTBEGIN(*-explicit-constructor): it stands for the function
  /// For a function that blocks.
  template <class Lead>
    requires std::is_void_v<resources::detail::result_of_leader<Lead, First...>>
  leader_function(Lead lead)
      : call([lead = std::move(lead)](
                 First... first, const std::stop_token& stop, const fenced_grant& grant) mutable {
          lead(first..., std::stop_token{stop}, grant);
          return ready_future<void>(absl::OkStatus());
        }),
        blocks(true) {}
  /// For a function that returns a future.
  template <class Lead>
    requires std::same_as<resources::detail::result_of_leader<Lead, First...>, future<void>>
  leader_function(Lead lead) : call(std::move(lead)) {}
  /// Does not compile: it says what is wrong with any other function.
  template <class Lead>
    requires(!resources::detail::can_lead<Lead, First...> && !std::same_as<Lead, leader_function>)
  leader_function(Lead /*lead*/) {
    // A plain bool keeps the compiler's message short.
    constexpr bool is_callable =
        std::is_invocable_v<Lead&, First..., std::stop_token, const fenced_grant&>;
    static_assert(
        is_callable,
        "A leader's function takes (std::stop_token, const atomix::fenced_grant&). That of a shard "
        "takes the number of its shard first.");
    static_assert(
        !is_callable,
        "A leader's function returns nothing, or an atomix::future<void>. To report an error, "
        "throw it. To run a coroutine, see spawn_until.");
  }
  // NOLINTEND(*-explicit-constructor)

  body call;            ///< starts one turn
  bool blocks = false;  ///< it needs a thread of its own
};

/// Stands for a leadership until it is stopped, and runs a function in each turn. The stop token
/// reports a loss at once. The grant is given back only after the function has ended. After a loss,
/// an outage, a return or an exception, it stands again; after failures in a row, up to three
/// seconds later. Thread-safe. Move-only.
///
/// Closing the client stops it, and waits for the function: see `client_options::task_grace`.
class leadership {
 public:
  leadership() = default;
  /// Stands in an election, as `candidate`. A session is one candidate.
  leadership(const election& in, const std::string& candidate, leader_function<> lead);
  /// Leads while it holds a lock.
  leadership(const lock& in, leader_function<> lead);
  /// Joins a group, and leads while this member does. When a turn ends without a loss, the member
  /// leaves and joins again. Requires `version 1 of group`.
  leadership(const group& in, const group_membership& as, leader_function<> lead);
  /// Takes over the candidate, which goes on.
  leadership(leadership&&) noexcept = default;
  /// Ends the current candidate as the destructor does, then takes over that of `other`.
  leadership& operator=(leadership&& other) noexcept = default;
  leadership(const leadership&) = delete;
  leadership& operator=(const leadership&) = delete;
  /// Stops. Waits for a function that blocks, unless that is the caller.
  ~leadership() = default;

  /// Asks the function to end, then gives the grant back. Does not wait.
  void stop() const;
  /// Ready when it has stopped, the function has ended, and the grant is given back or lost.
  /// Errors: failed_precondition – the session is over, the function needs a thread that the
  ///         session lacks, or it waits for itself; invalid_argument – the cluster refuses the
  ///         name or the id.
  [[nodiscard]] future<void> ended() const;
  /// Whether it holds the grant now. Costs no request.
  [[nodiscard]] bool is_leading() const;
  /// Why it cannot stand, or else why its function has failed in the last turn; otherwise ok. A
  /// turn that has lasted for five seconds clears the failure. Refusals and failures are also
  /// logged.
  [[nodiscard]] absl::Status last_error() const;

 private:
  struct owner;
  leadership(const resources::contest& in, leader_function<> lead);

  std::shared_ptr<owner> owner_;  // null: it is empty
};

}  // namespace atomix
