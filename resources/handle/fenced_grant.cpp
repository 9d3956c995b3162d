// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/fenced_grant.hpp"

#include "resources/handle/holding.hpp"
#include "resources/handle/invoker.hpp"

#include <utility>

namespace atomix {

// A grant without parts was moved from.

index_t fenced_grant::token() const {
  return parts_ == nullptr ? index_t{} : parts_->token;
}

bool fenced_grant::is_held() const {
  return parts_ != nullptr && parts_->state->is_held();
}

void fenced_grant::on_lost(std::function<void()> listener) const {
  if (parts_ == nullptr) return;
  const auto session = parts_->session.lock();
  const auto notices = session == nullptr ? nullptr : session->notices();
  const auto tell = [listener = resources::kept_off_loop(notices, std::move(listener)),
                     notices,
                     name = parts_->resource] {
    resources::run_callback({"An on_lost listener", name, notices.get()}, listener);
  };
  if (!parts_->state->on_lost([session, notices, tell] { run_on(notices, tell); })) tell();
}

future<bool> fenced_grant::release() const {
  if (parts_ == nullptr) return ready_future<bool>(false);
  parts_->state->dismiss();
  // After its deadline the command would go to the next session.
  const bool ends_now = parts_->state->is_in_force() && parts_->state->give_up();
  return ends_now ? parts_->release() : ready_future<bool>(false);
}

listening resources::grant_access::guard(const fenced_grant& of) {
  const auto session = of.parts_ == nullptr ? nullptr : of.parts_->session.lock();
  if (session == nullptr) return {};
  return session->guards().add(of.parts_->state, of.parts_->resource, of.parts_->token);
}

grant_guard::grant_guard(fenced_grant held)
    : held_(std::move(held)),
      session_(held_.parts_ == nullptr ? nullptr : held_.parts_->session.lock()),
      counted_(resources::grant_access::guard(held_)) {}

grant_guard::grant_guard(grant_guard&& other) noexcept = default;

// An exception here would end the process, which is accepted: hence the linter is silenced.
// NOLINTBEGIN(bugprone-exception-escape)
grant_guard& grant_guard::operator=(grant_guard&& other) noexcept {
  if (this == &other) return *this;
  held_.release();
  held_ = std::move(other.held_);
  counted_ = std::move(other.counted_);
  session_ = std::move(other.session_);
  return *this;
}

grant_guard::~grant_guard() {
  held_.release();
}
// NOLINTEND(bugprone-exception-escape)

}  // namespace atomix
