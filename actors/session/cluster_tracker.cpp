// SPDX-License-Identifier: Apache-2.0
#include "actors/session/cluster_tracker.hpp"

namespace atomix {
namespace actors {

template <class News>
void cluster_tracker::queue(const listeners<News>& to, const News& news) {
  for (const auto& weak : to) {
    queued_.emplace_back([weak, news] {
      if (const auto listener = weak.lock()) (*listener)(news);
    });
  }
}

template <class News>
listening cluster_tracker::add(
    listeners<News>& to,
    std::function<void(const News&)> listener,
    const std::vector<News>& first) {
  const auto owned =
      resources::owned_off_loop(callbacks_, resources::with_signal_mask(std::move(listener)));
  std::erase_if(to, [](const auto& each) { return each.expired(); });
  to.push_back(owned);
  for (const News& news : first)
    queue<News>({owned}, news);
  return listening{[owned] {}};
}

// Only one thread flushes at a time, which keeps the order.
void cluster_tracker::flush(std::unique_lock<std::mutex>& lock) {
  if (std::exchange(is_flushing_, true)) return;
  while (!queued_.empty()) {
    std::function<void()> next = std::move(queued_.front());
    queued_.pop_front();
    lock.unlock();
    run_on(callbacks_, std::move(next));
    lock.lock();
  }
  is_flushing_ = false;
}

void cluster_tracker::update(member_map members, const cluster_leader& leader) {
  using kind = member_change::kind;
  std::unique_lock lock{mutex_};
  for (const auto& [name, now] : members) {
    const auto before = members_.extract(name);
    if (before.empty() || before.mapped() != now)
      queue(of_members_, {before.empty() ? kind::joined : kind::changed, now});
  }
  for (const auto& [name, gone] : std::exchange(members_, std::move(members)))
    queue(of_members_, {kind::left, gone});
  if (std::exchange(leader_, leader) != leader) queue(of_leader_, leader_);
  flush(lock);
  lock.unlock();
  ready_.set(absl::OkStatus());
}

void cluster_tracker::lose_leader() {
  std::unique_lock lock{mutex_};
  if (!std::exchange(leader_.name, {}).empty()) queue(of_leader_, leader_);
  flush(lock);
}

void cluster_tracker::close(const absl::Status& why) {
  lose_leader();
  closed_.set(why);
  ready_.set(why);
}

}  // namespace actors

std::string_view to_string(member_state state) {
  if (state == member_state::available) return "available";
  return state == member_state::catching_up ? "catching up" : "unavailable";
}

// Each caller gets its own future, which it may cancel.
future<void> cluster_view::ready() const {
  if (future<void> closed = of_->closed_.get_future(); closed.is_ready()) return closed;
  return transform<void>(of_->ready_.get_future(), [](const absl::Status& how) { return how; });
}

std::vector<cluster_member> cluster_view::members() const {
  const std::lock_guard lock{of_->mutex_};
  std::vector<cluster_member> all;
  for (const auto& [name, each] : of_->members_)
    all.push_back(each);
  return all;
}

cluster_leader cluster_view::leader() const {
  const std::lock_guard lock{of_->mutex_};
  return of_->leader_;
}

listening cluster_view::on_member_change(std::function<void(const member_change&)> listener) const {
  std::unique_lock lock{of_->mutex_};
  std::vector<member_change> present;
  for (const auto& [name, each] : of_->members_)
    present.push_back({member_change::kind::joined, each});
  listening made = of_->add(of_->of_members_, std::move(listener), present);
  of_->flush(lock);
  return made;
}

listening cluster_view::on_leader_change(
    std::function<void(const cluster_leader&)> listener) const {
  std::unique_lock lock{of_->mutex_};
  listening made = of_->add(of_->of_leader_, std::move(listener), {of_->leader_});
  of_->flush(lock);
  return made;
}

}  // namespace atomix
