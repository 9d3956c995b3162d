// SPDX-License-Identifier: Apache-2.0
// A program whose messages have other positions than the cluster's never reads its log.
#include "actors/recovery.hpp"

#include "resources/host/machine_registry.hpp"

#include <absl/strings/match.h>

#include "tests/actors/running_cluster.hpp"
#include "tests/resources/tally_versions.hpp"

namespace atomix::tally {
namespace {

constexpr const char* swap_text =
    "command 0 of the type 'tally' is atomix.resources.counter.proto.Set in this program, but "
    "atomix.resources.counter.proto.Add in the cluster";

struct message_order : testing::Test {
  template <class Release>
  void use() {
    servers.machines = std::make_shared<machine_registry>(builtin_machines().add<Release>());
  }
  template <class Release>
  absl::Status restart_as() {
    servers.stop(0);
    use<Release>();
    return replica::start(servers.options(0)).status();
  }
  /// The replica runs `Release` from now on. Returns the sum after an addition of 100.
  template <class Release>
  std::int64_t add_as() {
    servers.stop(0);
    use<Release>();
    servers.start(0);
    return await(servers.connect().get<client_handle>("t").add(100)).value_or(0);
  }

  running_cluster servers{1};
};

TEST_F(message_order, swapped_commands_are_refused_at_a_start_and_by_a_recovery) {
  ASSERT_EQ(add_as<release_0>(), 100);
  const absl::Status refused = restart_as<swapped_release>();
  EXPECT_TRUE(absl::StrContains(refused.message(), swap_text)) << refused;
  recovery_options how;
  how.directory = servers.options(0).directory;
  how.machines = servers.machines;
  const auto recovered = recover(how, [](const survivor&) { return absl::OkStatus(); });
  EXPECT_TRUE(absl::StrContains(recovered.status().message(), swap_text)) << recovered.status();
  EXPECT_EQ(add_as<release_0>(), 200);
}

TEST_F(message_order, a_new_member_with_swapped_commands_stops) {
  ASSERT_EQ(add_as<release_0>(), 100);
  running_cluster other{1};
  use<swapped_release>();
  other.machines = servers.machines;
  replica_options joining = other.options(0);
  joining.name = "n2";
  joining.members.clear();
  joining.listen = other.server(0);
  joining.join = {servers.server(0)};
  const auto newcomer = replica::start(joining);
  ASSERT_TRUE(newcomer.ok()) << newcomer.status();
  EXPECT_TRUE(other.said(swap_text));
  EXPECT_EQ(await(servers.connect().get<client_handle>("t").sum()).value_or(0), 100);
}

/// Adds another command than `release_1` does.
struct other_release_1 : release_0 {
  static constexpr unsigned version = 1;
  using commands = op_list<messages::Add, messages::Unlisten>;
  using added = op_list<added_in<1, messages::Unlisten>>;
  using release_0::apply;
  void apply(commit_context&, const messages::Unlisten&) {}
};

TEST_F(message_order, an_added_command_is_recorded_when_its_version_is_on) {
  ASSERT_EQ(add_as<release_0>(), 100);
  ASSERT_EQ(add_as<other_release_1>(), 200);
  ASSERT_EQ(add_as<release_0>(), 300);
  ASSERT_EQ(add_as<release_1>(), 400);
  ASSERT_EQ(await(servers.connect().get<client_handle>("t").set(1)).value_or(0), 1);
  const absl::Status refused = restart_as<other_release_1>();
  EXPECT_TRUE(absl::StrContains(refused.message(), "command 1 of the type 'tally'")) << refused;
}

/// `Set` has the same field as `Add`.
struct renamed_release : release_0 {
  using commands = op_list<messages::Set>;
  static std::vector<std::string> former_names(const messages::Set&) {
    return {"atomix.resources.counter.proto.Add"};
  }
  messages::Current apply(commit_context&, const messages::Set& op) {
    return current(sum += op.value());
  }
};

TEST_F(message_order, a_renamed_command_declares_its_former_name_and_can_be_rolled_back) {
  ASSERT_EQ(add_as<release_0>(), 100);
  EXPECT_EQ(add_as<renamed_release>(), 200);
  EXPECT_EQ(add_as<release_0>(), 300);
}

/// As a program from before the record.
struct silent_host : typed_machine_host<release_0> {
  [[nodiscard]] std::vector<listed_message> messages() const override { return {}; }
};

TEST_F(message_order, data_without_a_record_is_trusted_once) {
  servers.machines = std::make_shared<machine_registry>(
      builtin_machines().add("tally", [] { return std::make_unique<silent_host>(); }));
  servers.start(0);
  ASSERT_TRUE(await(servers.connect().get<client_handle>("t").add(100)).ok());
  ASSERT_EQ(add_as<release_0>(), 200);
  EXPECT_TRUE(absl::StrContains(restart_as<swapped_release>().message(), swap_text));
}

}  // namespace
}  // namespace atomix::tally
