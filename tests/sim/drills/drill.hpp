// SPDX-License-Identifier: Apache-2.0
/// \file The fixture of scripts with known outcomes: simulated servers and clients, without random
/// faults. Each violation that the simulator finds fails the test.
#pragma once

#include "sim/service/operator/context/side_cluster.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>

namespace atomix::sim {

[[nodiscard]] std::uint64_t count_drill_seeds();
/// Each test runs once with each of these seeds. A seed also chooses the grain of time, and how
/// long a step of an actor takes.
[[nodiscard]] inline auto drill_seeds() {
  return ::testing::Range<std::uint64_t>(0, count_drill_seeds());
}

[[nodiscard]] ::testing::AssertionResult is_ok(const absl::Status& got);
/// The message of `got` must contain `words`.
[[nodiscard]] ::testing::AssertionResult is_error(
    const absl::Status& got, absl::StatusCode code, std::string_view words);
[[nodiscard]] ::testing::AssertionResult contains(std::string_view text, std::string_view words);

/// The simulated world of one test, with the simulator's checks. Its destructor reports their
/// violations as failures of the test.
class drill_world {
 protected:
  explicit drill_world(std::uint64_t seed);
  ~drill_world();

  [[nodiscard]] operator_context& context_of_world() const;

 private:
  struct world_parts;
  std::unique_ptr<world_parts> parts_;
};

class drill : public ::testing::TestWithParam<std::uint64_t>,
              private drill_world,
              public side_cluster {
 protected:
  using enum absl::StatusCode;

  /// Without servers: the test calls `found`.
  drill();
  explicit drill(std::size_t size, const adjustment& adjust = nullptr);
  /// Skips the test's body if the constructors have failed.
  void SetUp() override;

  /// The seeds take turns, so each of `all` is used. Requires: there are no more than seeds.
  template <class T>
  [[nodiscard]] static T variant(std::initializer_list<T> all) {
    return all.begin()[GetParam() % all.size()];
  }
  /// An assertion has failed, or the simulator has found a violation.
  [[nodiscard]] bool has_failed() const { return HasFailure() || context().world.halted(); }
  /// A directory that a program of format 1 has set up.
  [[nodiscard]] std::unique_ptr<disk> disk_of_format_1(const actors::replica_setup& setup) const;
  /// A connection to the leader.
  [[nodiscard]] std::unique_ptr<actors::member_connection> dial() const;

  // All of the following let the world run.
  using side_cluster::ask;
  /// Asks the leader.
  [[nodiscard]] absl::StatusOr<wire::Response> ask(const wire::Request& request) const;
  /// A command or query without a handle.
  [[nodiscard]] absl::StatusOr<outcome> call(
      invoker& session, const resource_name& resource, std::string operation, bool is_query) const;
  /// The leader's status.
  [[nodiscard]] member_status status(const status_scope& scope = {}) const;
  /// Lets the leader take a snapshot of all that it has committed. Returns its first part.
  [[nodiscard]] wire::SnapshotPart ask_for_snapshot() const;
  /// If the call fails, so does the test, at the caller's line.
  template <class T>
  [[nodiscard]] T value_of(
      const future<T>& pending,
      const char* file = __builtin_FILE(),
      int line = __builtin_LINE()) const {
    const result_t<T> result = finish(pending);
    if (result.ok()) return *result;
    ADD_FAILURE_AT(file, line) << "The call ends with " << result.status();
    return T{};
  }

  // Predicates for EXPECT_TRUE and ASSERT_TRUE.
  template <class T>
  [[nodiscard]] ::testing::AssertionResult succeeds(const future<T>& pending) const {
    return is_ok(status_of(pending));
  }
  template <class T>
  [[nodiscard]] ::testing::AssertionResult fails(
      const future<T>& pending, absl::StatusCode code, std::string_view words) const {
    return is_error(status_of(pending), code, words);
  }
  /// Waits for these words in the server's log.
  [[nodiscard]] ::testing::AssertionResult logs(
      const extra_server& server, const std::string& words) const;
  /// Judged by the status of the members, which may be asked twice.
  [[nodiscard]] ::testing::AssertionResult is_healthy() const;
  /// The status of `servers` has this problem ("silent t2"), with these words in its sentence. The
  /// cluster survives no further failure.
  [[nodiscard]] ::testing::AssertionResult has_problem(
      const std::vector<net::address>& servers,
      const std::string& problem,
      const std::string& words) const;

  prng rng_ = context().world.rng_for("drill");

 private:
  template <class T>
  [[nodiscard]] absl::Status status_of(const future<T>& pending) const {
    if constexpr (std::is_void_v<T>) {
      return finish(pending);
    } else {
      return finish(pending).status();
    }
  }
};

}  // namespace atomix::sim
