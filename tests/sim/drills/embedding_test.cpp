// SPDX-License-Identifier: Apache-2.0
// Programs that embed a replica: their exceptions, their hosts, and recovery without their types.
#include "actors/surviving_directory.hpp"
#include "sim/service/cluster/tiny_machines.hpp"

#include "resources/counter/counter.hpp"
#include "resources/set/machine.hpp"
#include "resources/state/sliced_state.hpp"

#include <exception>
#include <new>
#include <stdexcept>
#include <string>
#include <utility>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::embedding_test {
namespace {

/// Throws inside the applier, but outside any machine.
class throwing_observer final : public actors::core_observer {
 public:
  void stepped(const raft::core& /*after*/, const raft::input& /*in*/, const raft::effects& /*out*/)
      override {}
  void applied(node_id /*node*/, const actors::applied_state& /*now*/) override {}
  void answered_query() override { std::rethrow_exception(next_); }

  void will_throw(std::exception_ptr what) { next_ = std::move(what); }

 private:
  std::exception_ptr next_;
};

/// Has only what every host must have.
class plain_host final : public resources::machine_host {
 public:
  [[nodiscard]] std::string_view type_name() const override { return "plain"; }
  [[nodiscard]] resources::batch_results run(const resources::batch& /*work*/) override {
    return {};
  }
  [[nodiscard]] resources::query_result query(
      session_id /*session*/, log_time /*now*/, std::string_view /*operation*/) const override {
    return {};
  }
  [[nodiscard]] bool undoes(std::string_view /*operation*/) const override { return false; }
  [[nodiscard]] std::uint64_t state_hash() const override { return 0; }
};

class embedding_drill : public drill {
 protected:
  embedding_drill() : drill(1, with_types) {}

  static void with_types(actors::replica_setup& setup) {
    setup.registry = with_tiny_types(setup.registry);
  }
  /// The server ends before its observer.
  void TearDown() override { leader().end(ending::killed); }

  void throw_in_an_actor(std::exception_ptr what, const char* words) {
    extra_server& server = leader();
    server.end(ending::killed);
    observer_.will_throw(std::move(what));
    server.start_or_report(&observer_);
    static_cast<void>(counter{session_, "number"}.get());
    EXPECT_TRUE(wait_until([&] { return !server.is_running(); }))
        << "an exception stops the server";
    EXPECT_TRUE(is_error(server.failure(), kUnknown, words));
  }

  [[nodiscard]] absl::Status recover(disk& media) const {
    return actors::recover_directory(
        media,
        data_directory,
        resources::builtin_machines(),
        {context().new_uuid(), index_t{1'000'000}});
  }

  throwing_observer observer_;
  const std::shared_ptr<actors::session> session_ = connect();
};

TEST_P(embedding_drill, a_recovery_refuses_an_empty_directory) {
  const auto empty = context().new_disk();
  EXPECT_TRUE(is_error(recover(*empty), kNotFound, "not a data directory"));
}

TEST_P(embedding_drill, a_recovery_refuses_a_snapshot_with_a_type_that_the_program_lacks) {
  const resource_name own{"own", tiny_type_of("set")};
  const std::string clear =
      resources::encode_op<resources::set::machine::commands>(resources::set::proto::Clear{});
  EXPECT_TRUE(is_ok(call(*session_, own, clear, false).status()));
  EXPECT_EQ(ask_for_snapshot().error(), "");
  EXPECT_TRUE(is_error(
      recover(*leader().media().copy_of_media()),
      kFailedPrecondition,
      "The snapshot uses the resource type"))
      << "a recovery without the type";
  EXPECT_TRUE(is_ok(call(*session_, own, "", false).status()));
  EXPECT_EQ(ask_for_snapshot().error(), "");
  EXPECT_TRUE(is_ok(recover(*leader().media().copy_of_media()))) << "a recovery after the deletion";
}

TEST_P(embedding_drill, an_exception_that_leaves_an_actor_stops_the_replica_with_its_reason) {
  throw_in_an_actor(std::make_exception_ptr(std::bad_alloc{}), "out of memory");
  throw_in_an_actor(std::make_exception_ptr(std::range_error{"far"}), "far");
  throw_in_an_actor(std::make_exception_ptr(1), "unknown type");
}

TEST(a_plain_host, is_neither_sliced_nor_saved_nor_loaded) {
  plain_host plain;
  resources::machine_host& host = plain;
  const auto walk = [&host](resources::state_walk& w) {
    return host.walk_saved(w);
  };
  host.stay_at(0);
  EXPECT_FALSE(resources::sliced_state::of(walk, 1)) << "a plain host has no slices";
  EXPECT_TRUE(!host.save() && host.state_shape().empty()) << "a plain host is not saved";
  EXPECT_FALSE(host.load("")) << "a plain host is not loaded";
}

INSTANTIATE_TEST_SUITE_P(seeds, embedding_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::embedding_test
