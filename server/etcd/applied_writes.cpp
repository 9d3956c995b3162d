// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/applied_writes.hpp"

namespace atomix::server::etcd {

using resources::store::proto::Usage;

void applied_writes::add(answer held) {
  if (held.revision <= applied_) return held.send();
  if (!is_reading_ && member_.has_applied && member_.has_applied(held.index)) return held.send();
  waiting_.push_back(std::move(held));
  read();
}

// The read covers the answers that came before it.
void applied_writes::read() {
  if (waiting_.empty() || std::exchange(is_reading_, true)) return;
  if (!member_.has_data()) return end_round(waiting_.size());
  const auto receive = [weak = weak_from_this(),
                        covered = waiting_.size()](const absl::StatusOr<Usage>& here) {
    const auto self = weak.lock();
    if (self == nullptr) return;
    if (here.ok()) self->applied_ = here->revision();
    const bool must_repeat =
        resources::is_outage(here.status()) || absl::IsUnavailable(here.status());
    self->end_round(must_repeat ? 0 : covered);
  };
  store_.query<Usage>(resources::store::proto::GetUsage{}, consistency::local, receive);
}

void applied_writes::end_round(std::size_t covered) {
  std::vector<answer> ready;
  std::size_t position = 0;
  for (answer& each : std::exchange(waiting_, {})) {
    const bool is_ready = position++ < covered || each.revision <= applied_ || each.is_given_up();
    (is_ready ? ready : waiting_).push_back(std::move(each));
  }
  is_reading_ = false;
  read();
  for (const answer& each : ready)
    each.send();
}

}  // namespace atomix::server::etcd
