// SPDX-License-Identifier: Apache-2.0
// Renewals on etcd's port share log entries, with a clock and a cluster that the test controls.
#include "server/etcd/front_end.hpp"

#include "resources/access/machine.hpp"
#include "resources/local/local_invoker.hpp"
#include "resources/store/store.hpp"

#include <gtest/gtest.h>

namespace atomix::server::etcd::renewals_test {
namespace {

// Holds commands back until the test passes them on, or refuses them.
class held_session final : public invoker {
 public:
  explicit held_session(std::shared_ptr<invoker> real) : real_(std::move(real)) {}

  void command(const resource_name& to, std::string operation, completion done) override {
    held_.push_back({to, std::move(operation), std::move(done)});
  }
  void query(
      const resource_name& to, std::string operation, consistency level, completion done) override {
    real_->query(to, std::move(operation), level, std::move(done));
  }
  void call_after(std::chrono::milliseconds delay, const std::function<void()>& then) override {
    real_->call_after(delay, then);
  }
  listener_id listen(const std::string& /*resource*/, event_listener /*listener*/) override {
    return {};
  }
  listener_id watch_state(state_listener /*listener*/) override { return {}; }
  void forget(listener_id /*listener*/) override {}

  /// Returns how many there were.
  std::size_t release(const absl::Status& refusal = {}) {
    const std::vector<held_command> all = std::exchange(held_, {});
    for (const auto& [to, operation, done] : all)
      refusal.ok() ? real_->command(to, operation, done) : done(refusal);
    return all.size();
  }

 private:
  struct held_command {
    resource_name to;
    std::string operation;
    completion done;
  };

  std::shared_ptr<invoker> real_;
  std::vector<held_command> held_;
};

struct port_renewals : testing::Test {
  port_renewals() {
    pass(1'000);
    held->release();  // the member publishes its URL
  }

  cluster_access access() {
    return {
        [this](traffic kind, const auto&) { return kind == traffic::renewals ? held : session; },
        [] { return cluster_leader{"n1", 1}; },
        [] { return std::vector<cluster_member>{}; },
        {},
        [](const auto& work, const auto& done) {
          work();
          done();
        }};
  }
  void pass(std::uint64_t ms) { services.tick(now_ms += ms); }
  [[nodiscard]] lease_id grant(int seconds) const {
    return store<>{session, store_name}.grant(std::chrono::seconds{seconds}).get().value();
  }
  static void renew(call& stream, lease_id id) {
    api::LeaseRequest request;
    request.set_id(id);
    stream.add_input(encode_response(request, encoding::grpc, false));
  }
  std::shared_ptr<call> open_and_renew(lease_id id) {
    auto stream = services.open_call(
        from, {"POST", "/etcdserverpb.Lease/LeaseKeepAlive", encoding::grpc}, [] {});
    renew(*stream, id);
    return stream;
  }
  /// Of its next response; -1 if there is none.
  static std::int64_t ttl_in(call& stream) {
    std::string_view bytes = stream.output();
    api::LeaseResponse response;
    if (!message_reader{encoding::grpc}.read(bytes, response).value()) return -1;
    stream.consume_output(stream.output().size());
    return response.ttl();
  }

  local_replica replica{resources::access::with_rules(resources::builtin_machines())};
  std::shared_ptr<invoker> session = replica.connect();
  std::shared_ptr<held_session> held = std::make_shared<held_session>(session);
  std::uint64_t now_ms = 0;
  caller from;
  front_end services{access(), {"cluster", "n1", "url"}};
};

TEST_F(port_renewals, those_that_come_during_a_command_share_the_next_one) {
  const lease_id twice = grant(20);
  const std::vector streams{
      open_and_renew(grant(10)),
      open_and_renew(twice),
      open_and_renew(77),
      open_and_renew(twice),
      open_and_renew(grant(30))};
  EXPECT_EQ(held->release(), 1U);
  EXPECT_EQ(held->release(), 1U);
  std::vector<std::int64_t> answers(streams.size());
  std::ranges::transform(streams, answers.begin(), [](const auto& each) { return ttl_in(*each); });
  EXPECT_EQ(answers, (std::vector<std::int64_t>{10, 20, 0, 20, 30}));
}

TEST_F(port_renewals, after_a_denial_each_is_sent_alone) {
  const std::vector streams{
      open_and_renew(grant(10)), open_and_renew(grant(20)), open_and_renew(grant(30))};
  held->release();
  held->release(absl::PermissionDeniedError("one lease is of another principal"));
  EXPECT_EQ(held->release(), 2U);
  EXPECT_EQ(ttl_in(*streams.back()), 30);
}

TEST_F(port_renewals, idle_clients_wait_50_ms_for_each_other) {
  const lease_id id = grant(6);
  caller second;
  const auto mine = open_and_renew(id);
  const auto yours = services.open_call(
      second, {"POST", "/etcdserverpb.Lease/LeaseKeepAlive", encoding::grpc}, [] {});
  renew(*yours, id);
  EXPECT_EQ(held->release() + held->release(), 2U) << "first renewals do not wait";
  pass(2'000);
  renew(*mine, id);
  replica.advance(49);
  renew(*yours, id);
  EXPECT_EQ(held->release(), 0U);
  replica.advance(1);
  EXPECT_EQ(held->release(), 1U);
  for (call* each : {mine.get(), mine.get(), yours.get(), yours.get()})
    EXPECT_EQ(ttl_in(*each), 6);
}

// Otherwise its waits would add up.
TEST_F(port_renewals, a_client_that_renews_its_leases_in_turn_waits_once) {
  const lease_id id = grant(6);
  const auto stream = open_and_renew(id);
  held->release();
  pass(2'000);
  renew(*stream, id);
  replica.advance(50);
  for (int i = 0; i < 20; ++i) {
    EXPECT_EQ(held->release(), 1U) << i;
    pass(100);
    renew(*stream, id);
  }
}

}  // namespace
}  // namespace atomix::server::etcd::renewals_test
