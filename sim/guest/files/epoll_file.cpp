// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/files/epoll_file.hpp"

#include <algorithm>

namespace atomix::guest {

std::uint32_t epoll_file::interest::due() const {
  const std::shared_ptr<open_file> watched = file.lock();
  const bool is_once = (wanted.events & EPOLLONESHOT) != 0;
  if (watched == nullptr || (is_once && reported_edge)) return 0;
  if ((wanted.events & EPOLLET) != 0 && reported_edge == watched->edges()) return 0;
  return static_cast<std::uint32_t>(watched->events()) & (wanted.events | EPOLLERR | EPOLLHUP);
}

// NOLINTNEXTLINE(misc-no-recursion): `control` allows no cycle
bool epoll_file::watches(const open_file& file) const {
  for (const interest& each : interests_) {
    const auto inner = std::dynamic_pointer_cast<epoll_file>(each.file.lock());
    if (inner != nullptr && (inner.get() == &file || inner->watches(file))) return true;
  }
  return false;
}

void epoll_file::control(
    int operation,
    int descriptor,
    const std::shared_ptr<open_file>& file,
    const epoll_event& wanted) {
  require(file->edges().has_value(), EPERM);
  require(file.get() != this && operation >= EPOLL_CTL_ADD && operation <= EPOLL_CTL_MOD, EINVAL);
  const auto* const inner = dynamic_cast<const epoll_file*>(file.get());
  require(inner == nullptr || !inner->watches(*this), ELOOP);
  std::erase_if(interests_, [](const interest& each) { return each.file.expired(); });
  const auto known = std::ranges::find_if(interests_, [&](const interest& each) {
    return each.descriptor == descriptor && each.file.lock() == file;
  });
  const bool adds = operation == EPOLL_CTL_ADD;
  require(adds == (known == interests_.end()), adds ? EEXIST : ENOENT);
  if (!adds) interests_.erase(known);
  if (operation != EPOLL_CTL_DEL) interests_.push_back({descriptor, file, wanted});
}

std::vector<epoll_event> epoll_file::take_events(std::size_t most) {
  std::vector<epoll_event> taken;
  auto next = interests_.begin();
  for (; next != interests_.end() && taken.size() < most; ++next) {
    const std::uint32_t due = next->due();
    if (due == 0) continue;
    taken.push_back({due, next->wanted.data});
    next->reported_edge = next->file.lock()->edges();
  }
  std::rotate(interests_.begin(), next, interests_.end());
  return taken;
}

int epoll_file::events() const {
  return std::ranges::any_of(interests_, &interest::due) ? POLLIN : 0;
}

std::optional<std::uint64_t> epoll_file::edges() const {
  std::uint64_t sum = 0;
  for (const interest& each : interests_)
    if (const auto watched = each.file.lock()) sum += watched->edges().value_or(0);
  return sum;
}

}  // namespace atomix::guest
