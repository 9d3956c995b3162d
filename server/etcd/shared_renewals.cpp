// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/shared_renewals.hpp"

namespace atomix::server::etcd {

void shared_renewals::add(request asked, std::uint64_t idle_ms) {
  constexpr std::uint64_t idle_ms_min = 500;
  constexpr std::chrono::milliseconds wait_max{50};
  waiting_.push_back(std::move(asked));
  is_due_ = is_due_ || idle_ms < idle_ms_min;
  if (is_due_) return send_next();
  if (std::exchange(has_timer_, true)) return;
  store_.call_after(wait_max, [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (self == nullptr) return;
    self->has_timer_ = false;
    self->is_due_ = !self->waiting_.empty();
    self->send_next();
  });
}

void shared_renewals::send_next() {
  if (is_under_way_ || !is_due_) return;
  kv::Renew all;
  const auto sent = std::make_shared<std::vector<request>>();
  for (; !waiting_.empty(); waiting_.pop_front()) {
    request& next = waiting_.front();
    if (all.ids_size() + next.ids.ids_size() > ids_max) break;
    if (const auto open = next.from.lock(); open == nullptr || open->has_ended()) continue;
    all.MergeFrom(next.ids);
    sent->push_back(std::move(next));
  }
  is_due_ = !waiting_.empty();
  if (sent->empty()) return;
  is_under_way_ = true;
  const auto receive = [weak = weak_from_this(), sent](const absl::StatusOr<kv::Leases>& known) {
    const auto self = weak.lock();
    if (self == nullptr) return;
    self->hand_out(*sent, known);
    self->is_under_way_ = false;
    self->send_next();
  };
  store_.command<kv::Leases>(all, receive);
}

void shared_renewals::hand_out(
    const std::vector<request>& sent, const absl::StatusOr<kv::Leases>& known) const {
  if (!known.ok()) {
    // A lease of another principal fails the whole command, but must fail only its own request.
    const bool may_be_of_another = sent.size() > 1 && absl::IsPermissionDenied(known.status());
    for (const request& each : sent) {
      may_be_of_another ? store_.command<kv::Leases>(each.ids, each.done)
                        : each.done(known.status());
    }
    return;
  }
  // The answer has the order of the command, without unknown leases.
  auto next = known->leases().begin();
  for (const request& each : sent) {
    kv::Leases own;
    own.set_revision(known->revision());
    for (const std::int64_t id : each.ids.ids())
      if (next != known->leases().end() && next->id() == id) *own.add_leases() = *next++;
    each.done(std::move(own));
  }
}

}  // namespace atomix::server::etcd
