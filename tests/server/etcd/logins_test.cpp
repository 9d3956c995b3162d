// SPDX-License-Identifier: Apache-2.0
// Passwords and tokens of etcd's port, with a clock and a background thread that the test controls.
#include "server/etcd/front_end.hpp"

#include "resources/access/machine.hpp"
#include "resources/local/local_invoker.hpp"

#include <gtest/gtest.h>

namespace atomix::server::etcd::logins_test {
namespace {

struct port_logins : testing::Test {
  void SetUp() override {
    set_password("right");
    pass(1);
  }

  cluster_access access() {
    cluster_access made;
    made.session = [this](traffic, const auto&) {
      return session;
    };
    made.leader = [this] {
      return cluster_leader{has_leader ? "n1" : "", 1};
    };
    made.members = [] {
      return std::vector<cluster_member>{};
    };
    made.in_background = [this](const auto& work, const auto& done) {
      ++hashes;
      work();
      hashed = done;
    };
    made.time_of_day_s = [this] {
      return now_s;
    };
    return made;
  }
  void set_password(const std::string& password) const {
    resources::access::proto::SetPassword op;
    *op.mutable_password() = hash_password("ann", password, 1);
    session->command(
        {resources::access::system_name, resources::access::system_name},
        resources::encode_op<resources::access::machine::commands>(op),
        [](const absl::StatusOr<outcome>& done) { EXPECT_TRUE(done.ok()) << done.status(); });
  }
  void pass(std::int64_t seconds) {
    for (const std::int64_t end = now_s + seconds; now_s < end;) {
      if (hashed) std::exchange(hashed, nullptr)();
      if (has_leader && !is_leader_slow)
        replica.advance(1'000);  // ends the query that waits for a change
      services.tick(static_cast<std::uint64_t>(++now_s) * 1'000);
    }
  }
  std::shared_ptr<call> open(
      front_end& port, const char* method, const message& request, const std::string& token = {}) {
    auto opened = port.open_call(
        from,
        {.method = "POST",
         .path = std::string{"/etcdserverpb."} + method,
         .body = encoding::grpc,
         .token = token},
        [] {});
    opened->add_input(encode_response(request, encoding::grpc, false));
    return opened;
  }
  std::shared_ptr<call> try_password(const std::string& password) {
    api::AuthenticateRequest request;
    request.set_name("ann");
    request.set_password(password);
    return open(services, "Auth/Authenticate", request);
  }
  std::string log_in() {
    const auto attempt = try_password("right");
    pass(1);
    std::string_view bytes = attempt->output();
    api::AuthenticateResponse response;
    EXPECT_TRUE(message_reader{encoding::grpc}.read(bytes, response).value());
    return response.token();
  }
  absl::Status use(const std::string& token) {
    return end_of(open(services, "Lease/LeaseLeases", api::Empty{}, token));
  }
  static absl::Status end_of(const std::shared_ptr<call>& c) {
    return c->end().value_or(absl::UnknownError("it is open"));
  }

  local_replica replica{resources::access::with_rules(resources::builtin_machines())};
  std::shared_ptr<invoker> session = replica.connect();
  std::int64_t now_s = 1'000;
  int hashes = 0;
  bool has_leader = true;
  bool is_leader_slow = false;
  std::function<void()> hashed;
  caller from{.principal = "", .is_private = true};
  front_end services{access(), {"cluster", "n1", "url"}};
};

TEST_F(port_logins, a_token_expires_after_an_hour_unless_it_is_in_use) {
  const std::string token = log_in();
  pass(3'500);
  for (int i = 0; i < 10; ++i) {
    EXPECT_EQ(use(token), absl::OkStatus());
    pass(250);
  }
  pass(100);
  EXPECT_EQ(use(token), invalid_token());
}

TEST_F(port_logins, a_token_cannot_be_changed_or_made_of_what_is_stored) {
  const std::string token = log_in();
  const token_claim later{"ann", now_s + 1'000'000};
  const std::string forged = make_token(later, std::string(32, 'k'));
  const std::string extended = forged.substr(0, forged.rfind('.')) + token.substr(token.rfind('.'));
  for (const std::string& wrong :
       {forged, extended, token.substr(1), token + "A", std::string{".."}})
    EXPECT_EQ(use(wrong), invalid_token()) << wrong;
  EXPECT_EQ(use(""), no_user_name());
}

TEST_F(port_logins, passwords_and_tokens_need_a_private_connection) {
  const std::string token = log_in();
  from.is_private = false;
  EXPECT_EQ(use(token), not_private());
  EXPECT_EQ(end_of(try_password("right")), not_private());
}

TEST_F(port_logins, a_crowd_costs_one_hash_and_a_guesser_learns_nothing_faster) {
  std::vector<std::shared_ptr<call>> crowd(100);
  std::ranges::generate(crowd, [this] { return try_password("right"); });
  pass(1);
  EXPECT_EQ(end_of(crowd.back()), absl::OkStatus());
  EXPECT_EQ(end_of(try_password("right")), absl::OkStatus());
  EXPECT_EQ(hashes, 1);
  for (int i = 0; i < 100; ++i)
    try_password(std::to_string(i));
  EXPECT_EQ(end_of(try_password("right")), too_many_requests());
  pass(20);
  EXPECT_EQ(hashes, 5);
  EXPECT_EQ(end_of(try_password("right")), absl::OkStatus());
}

TEST_F(port_logins, a_changed_password_ends_its_tokens_and_streams) {
  const std::string token = log_in();
  const auto stream = open(services, "Watch/Watch", api::WatchRequest{}, token);
  pass(1);
  EXPECT_FALSE(stream->has_ended());
  set_password("other");
  EXPECT_EQ(end_of(stream), invalid_token());
  EXPECT_EQ(use(token), invalid_token());
  const auto attempt = try_password("right");
  pass(1);
  EXPECT_TRUE(absl::IsInvalidArgument(end_of(attempt)));
}

TEST_F(port_logins, a_member_that_is_cut_off_trusts_its_passwords_for_five_seconds) {
  const std::string token = log_in();
  const auto stream = open(services, "Watch/Watch", api::WatchRequest{}, token);
  has_leader = false;
  pass(5);
  EXPECT_EQ(end_of(stream), no_leader());
  EXPECT_EQ(use(token), no_leader());
  EXPECT_EQ(end_of(try_password("right")), no_leader());
  EXPECT_EQ(end_of(open(services, "Maintenance/Status", api::Empty{}, token)), absl::OkStatus());
  has_leader = true;
  pass(1);
  EXPECT_EQ(use(token), absl::OkStatus());
  EXPECT_FALSE(end_of(try_password(std::string{"right\0", 6})).ok());
}

TEST_F(port_logins, logins_and_tokens_wait_for_a_slow_leader) {
  const std::string token = log_in();
  is_leader_slow = true;
  pass(6);
  const auto given_up = try_password("right");
  pass(4);
  const auto login = try_password("right");
  const auto with_token = open(services, "Lease/LeaseLeases", api::Empty{}, token);
  pass(2);
  EXPECT_EQ(end_of(given_up), no_leader());
  EXPECT_FALSE(login->has_ended() || with_token->has_ended());
  is_leader_slow = false;
  pass(2);
  EXPECT_EQ(end_of(login), absl::OkStatus());
  EXPECT_EQ(end_of(with_token), absl::OkStatus());
}

TEST_F(port_logins, a_login_outlasts_a_slow_hash) {
  const auto login = try_password("right");
  const std::function<void()> end_hash = std::exchange(hashed, nullptr);
  pass(20);
  end_hash();
  EXPECT_EQ(end_of(login), absl::OkStatus());
}

// Java's client logs in again only if it reads this reason.
TEST_F(port_logins, an_expired_token_cancels_each_watcher_as_in_etcd) {
  const std::string token = log_in();
  pass(4'000);
  api::WatchRequest request;
  request.mutable_create_request()->set_key("k");
  const auto stream = open(services, "Watch/Watch", request, token);
  std::string_view bytes = stream->output();
  api::WatchResponse response;
  ASSERT_TRUE(message_reader{encoding::grpc}.read(bytes, response).value());
  EXPECT_TRUE(response.created() && response.canceled());
  EXPECT_EQ(response.watch_id(), -1);
  EXPECT_EQ(
      response.cancel_reason(),
      "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token");
  pass(3);
  EXPECT_EQ(end_of(stream), invalid_token());
}

TEST_F(port_logins, calls_wait_until_a_new_member_knows_the_passwords) {
  front_end started{access(), {"cluster", "n2", "url"}};
  const auto nameless = open(started, "Lease/LeaseLeases", api::Empty{});
  const auto named = open(started, "Lease/LeaseLeases", api::Empty{}, log_in());
  EXPECT_FALSE(nameless->has_ended() || named->has_ended());
  started.tick(1);
  EXPECT_EQ(end_of(nameless), no_user_name());
  EXPECT_EQ(end_of(named), absl::OkStatus());
}

}  // namespace
}  // namespace atomix::server::etcd::logins_test
