// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/store/raw_store_calls.hpp"

namespace atomix::sim {
namespace {

class drawn_operation {
 public:
  drawn_operation(
      const resources::store::remote& to,
      prng& rng,
      const store_draws::terms& near,
      const resources::store::receiver<std::int64_t>& done)
      : to_(to), rng_(rng), draw_(rng, near), done_(done) {}

  // Nearly every other command ends the time in which imports are allowed, so they are rare.
  void send_to_copy() {
    const std::uint64_t kind = rng_.below(8);
    if (kind == 0) return send();
    if (kind == 1) return query<store_proto::Scanned>(draw_.scan());
    if (kind == 2) return query<store_proto::Changed>(draw_.changes());
    store_proto::Import part = draw_.import();
    if (kind == 3) {
      store_proto::Import start;
      start.set_revision(part.revision());
      start.set_begins(true);
      to_.command<store_proto::Usage>(start, [](const auto&) {});
      part.set_begins(false);
    }
    command<store_proto::Usage>(part);
  }

  void send() {
    switch (rng_.below(16)) {
      case 0:
      case 1:
        return command<store_proto::PutResult>(draw_.put());
      case 2:
        return command<store_proto::RemoveResult>(draw_.removal());
      case 3:
      case 4:
      case 5:
      case 6:
        return command<store_proto::TxnResult>(draw_.writing_txn());
      case 7:
      case 8:
      case 9:
        return query<store_proto::TxnResult>(
            rng_.chance(1, 16) ? draw_.writing_txn() : draw_.reading_txn());
      case 10:
        return query<store_proto::Scanned>(draw_.scan());
      case 11:
        return query<store_proto::Changed>(draw_.changes());
      case 12:
        return rng_.chance(1, 2) ? use_whole_store() : use_lease();
      default:
        return use_lease();
    }
  }

 private:
  template <class Reply>
  [[nodiscard]] auto receiver() const {
    return [done = done_](const absl::StatusOr<Reply>& reply) {
      if (!reply.ok()) return done(reply.status());
      if constexpr (requires { reply->header(); }) {
        done(reply->header().revision());
      } else {
        done(reply->revision());
      }
    };
  }
  template <class Reply, class Command>
  void command(const Command& op) const {
    to_.command<Reply>(op, receiver<Reply>());
  }
  template <class Reply, class Query>
  void query(const Query& op) {
    to_.query<Reply>(op, static_cast<consistency>(rng_.below(3)), receiver<Reply>());
  }
  template <class Command>
  [[nodiscard]] Command about_lease() {
    Command op;
    op.set_id(draw_.shared_lease());
    return op;
  }

  void use_lease() {
    const std::uint64_t kind = rng_.below(6);
    if (kind == 0) return command<store_proto::Leases>(about_lease<store_proto::Revoke>());
    if (kind == 1) {
      store_proto::Renew op;
      for (std::uint64_t left = rng_.below(3); left > 0; --left)
        op.add_ids(draw_.shared_lease());
      return command<store_proto::Leases>(op);
    }
    if (kind == 2) {
      auto op = about_lease<store_proto::TimeToLive>();
      op.set_keys(rng_.chance(3, 4));
      return command<store_proto::Leases>(op);
    }
    auto op = about_lease<store_proto::Grant>();
    if (rng_.chance(7, 8)) op.set_ttl_ms(rng_.between(500, 6'000));
    command<store_proto::Leases>(op);
  }

  void use_whole_store() {
    const std::uint64_t kind = rng_.below(5);
    if (kind == 0) return query<store_proto::Leases>(store_proto::ListLeases{});
    if (kind == 1) return query<store_proto::Usage>(store_proto::GetUsage{});
    store_proto::Compact compaction;
    compaction.set_revision(draw_.revision());
    if (kind == 2) return command<store_proto::Usage>(compaction);
    store_proto::Skip skip;
    skip.set_revision(draw_.revision());
    if (kind == 3) return command<store_proto::Usage>(skip);
    store_proto::Configure limits;
    limits.set_slice_keys_max(rng_.between(1, 40));
    command<store_proto::Usage>(limits);
  }

  const resources::store::remote& to_;
  prng& rng_;
  store_draws draw_;
  const resources::store::receiver<std::int64_t>& done_;
};

}  // namespace

void send_drawn_operation(
    const resources::store::remote& to,
    prng& rng,
    const store_draws::terms& near,
    const resources::store::receiver<std::int64_t>& done) {
  drawn_operation{to, rng, near, done}.send();
}

void send_drawn_operation_to_copy(
    const resources::store::remote& to,
    prng& rng,
    const store_draws::terms& near,
    const resources::store::receiver<std::int64_t>& done) {
  drawn_operation{to, rng, near, done}.send_to_copy();
}

}  // namespace atomix::sim
