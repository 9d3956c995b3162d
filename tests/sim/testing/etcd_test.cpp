// SPDX-License-Identifier: Apache-2.0
// The services of etcd's API run in simulated processes, under all faults.
#include "server/etcd/front_end.hpp"
#include "sim/testing/testing.hpp"

#include <gtest/gtest.h>

namespace atomix::server::etcd {
namespace {

// Writes one key of its own and a shared one in each transaction, and watches both. So a watcher
// must get two events for every revision.
class etcd_user {
 public:
  etcd_user(context& world, std::uint64_t& events) : world_(world), events_(events) {
    kv::Configure tiny;
    tiny.set_slice_keys_max(5);
    tiny.set_history_bytes(30'000);
    remote{world.session(), store_name}.command<kv::Usage>(tiny, [](const auto&) {});
  }

  void step() {
    services_.tick(static_cast<std::uint64_t>(world_.now() / std::chrono::milliseconds{1}));
    prng& rng = world_.random();
    if (watches_ == nullptr || rng.chance(1, 60)) {
      watches_ = open("Watch/Watch");
      next_revisions_.clear();
    }
    if (next_revisions_.size() < 4 && rng.chance(1, 8)) create_watcher(rng);
    if (rng.chance(1, 4)) {
      api::WatchRequest request;
      request.mutable_progress_request();
      send(*watches_, request);
    }
    for (api::WatchResponse response; receive(*watches_, response);)
      check(response);
    write_then_read();
  }

 private:
  static cluster_access access_by(const context& world) {
    return {
        [&world](traffic, const auto&) { return world.session(); },
        [] { return cluster_leader{"n1", 1}; },
        [] { return std::vector<cluster_member>{}; },
        {},
        [](const auto& work, const auto& done) {
          work();
          done();
        }};
  }
  std::shared_ptr<call> open(const std::string& method) {
    return services_.open_call(caller_, {"POST", "/etcdserverpb." + method, encoding::grpc}, [] {});
  }
  static void send(call& to, const message& request) {
    to.add_input(encode_response(request, encoding::grpc, false));
  }
  static bool receive(call& from, message& into) {
    message_reader reader{encoding::grpc};
    bool is_there = false;
    while (!is_there && !from.output().empty()) {
      std::string_view bytes = from.output();
      is_there = reader.read(bytes, into).value();
      from.consume_output(from.output().size());
    }
    return is_there;
  }

  void create_watcher(prng& rng) {
    api::WatchRequest request;
    auto& create = *request.mutable_create_request();
    create.set_key("a");
    create.set_range_end("z");
    create.set_progress_notify(true);
    create.set_watch_id(++last_id_);
    if (rng.chance(2, 3))
      create.set_start_revision(
          std::max<std::int64_t>(2, written_ + 5 - static_cast<std::int64_t>(rng.below(40))));
    starts_[last_id_] = create.start_revision();
    send(*watches_, request);
  }

  void check(const api::WatchResponse& r) {
    const std::int64_t revision = r.header().revision();
    if (r.canceled()) {
      next_revisions_.erase(r.watch_id());
    } else if (r.created()) {
      next_revisions_[r.watch_id()] =
          starts_[r.watch_id()] == 0 ? revision + 1 : starts_[r.watch_id()];
    } else if (r.events().empty()) {
      for (const auto& [id, next] : next_revisions_)
        world_.require(
            (r.watch_id() != -1 && r.watch_id() != id) || next == revision + 1,
            "progress follows all events");
    }
    world_.require(r.events_size() % 2 == 0, "a revision is not split");
    for (int i = 0; i + 1 < r.events_size(); i += 2, ++events_) {
      // The first write creates "shared". After `atomix init`, its revision comes from the clock.
      std::int64_t& next = next_revisions_[r.watch_id()];
      next = std::max(next, r.events(i + 1).kv().create_revision());
      world_.require(
          r.events(i).kv().mod_revision() == next++, "a watcher gets each revision once");
    }
  }

  void write_then_read() {
    if (single_ != nullptr && !single_->end()) {
      // After that time a serializable read shows what the member has.
      is_late_ = world_.now() - sent_at_ >= std::chrono::milliseconds{timeout_ms_};
      return;
    }
    const bool is_late = std::exchange(is_late_, false);
    sent_at_ = world_.now();
    if (std::exchange(is_writing_, !is_writing_)) {
      if (kv::TxnResult done; receive(*single_, done)) written_ = done.header().revision();
      kv::Range range;
      range.set_key("a");
      range.set_range_end("z");
      range.set_serializable(true);
      return send(*(single_ = open("KV/Range")), range);
    }
    if (kv::RangeResult read; single_ != nullptr && receive(*single_, read) && written_ != 0)
      world_.require(
          is_late || read.kvs().rbegin()->mod_revision() >= written_,
          "a read sees the writes of its member");
    kv::Txn txn;
    txn.add_success()->mutable_request_put()->set_key("own " + world_.name());
    txn.add_success()->mutable_request_put()->set_key("shared");
    send(*(single_ = open("KV/Txn")), txn);
  }

  context& world_;
  std::uint64_t& events_;
  front_end services_{access_by(world_), {"cluster", world_.name(), "url"}};
  caller caller_{.principal = "client"};  // only members may read the passwords
  std::shared_ptr<call> watches_;
  std::shared_ptr<call> single_;
  const std::uint64_t timeout_ms_ = member_identity{}.election_timeout_ms;
  decltype(world_.now()) sent_at_{};
  bool is_late_ = false;
  bool is_writing_ = false;
  std::int64_t written_ = 0;
  std::int64_t last_id_ = 0;
  std::map<std::int64_t, std::int64_t> starts_;  // both by watcher
  std::map<std::int64_t, std::int64_t> next_revisions_;
};

task<absl::Status> use_etcd(std::uint64_t* events, context& world) {
  etcd_user user{world, *events};
  while (!world.stopping()) {
    user.step();
    co_await world.sleep(std::chrono::milliseconds{world.random().between(1, 150)});
  }
  co_return absl::OkStatus();
}

TEST(etcd_services, watchers_get_each_revision_once_and_progress_after_it) {
  std::uint64_t events = 0;
  const auto make = [&events] {
    return testing::experiment{}.process("etcd", std::bind_front(use_etcd, &events));
  };
  const testing::result r = testing::check(make, {.runs = 30, .directory = ""});
  EXPECT_TRUE(r.ok()) << r;
  EXPECT_GT(events, 5'000U);
}

}  // namespace
}  // namespace atomix::server::etcd
