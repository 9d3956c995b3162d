// SPDX-License-Identifier: Apache-2.0
// Leases that renew themselves. A client may trust one for nine tenths of its time to live, counted
// from when it sent the last renewal that was confirmed.
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/history/counting_invoker.hpp"
#include "sim/service/workload/library_programs.hpp"

#include "resources/handle/alarm_clock.hpp"
#include "resources/store/store.hpp"

#include <absl/strings/str_format.h>

#include <chrono>
#include <functional>
#include <memory>
#include <utility>

namespace atomix::sim {
namespace {

class lease_program final : public library_program {
 public:
  using library_program::library_program;

  [[nodiscard]] std::string_view name() const override { return "leases"; }
  void unbind() override {
    drop();
    library_program::unbind();
  }

 protected:
  void operate() override {
    prng& rng = parts().rng;
    if (session()->clock() == nullptr || (lease_.is_held() && rng.chance(15, 16)))
      return finish_at_once();
    drop();
    ttl_ms_ = rng.between(600, 2'400);
    watch_ = std::make_shared<counting_invoker>(
        session(), std::bind_front(&lease_program::on_confirmed, this, number_));
    store<>{watch_, "leases"}
        .keep_lease(std::chrono::milliseconds{ttl_ms_})
        .then([this](const absl::StatusOr<store_lease>& made) {
          if (made.ok() && session() != nullptr) lease_ = *made;
          finished(made.status());
        });
  }

  void read_outcome() override {
    drop();
    finish_at_once();
  }

 private:
  void drop() {
    ++number_;
    lease_ = {};
    watch_.reset();
  }

  void on_confirmed(std::uint64_t lease, std::uint64_t sent_ms) {
    if (lease != number_) return;
    trusted_until_ms_ = sent_ms + ttl_ms_ - ttl_ms_ / 10;
    after(0, [this, lease, until_ms = trusted_until_ms_] { check_at(lease, until_ms); });
  }

  void check_at(std::uint64_t lease, std::uint64_t until_ms) {
    if (lease != number_ || until_ms != trusted_until_ms_) return;
    const std::uint64_t now_ms = watch_->clock()->now_ms();
    if (now_ms <= until_ms) {
      return after((until_ms + 1 - now_ms) * millisecond, [this, lease, until_ms] {
        check_at(lease, until_ms);
      });
    }
    count_checked(conditional::lease_deadline);
    if (!lease_.is_held()) return;
    report(
        "believed grants",
        absl::StrFormat(
            "lease %d of %d ms is still trusted %d ms after its last confirmed renewal was sent",
            lease_.id(),
            ttl_ms_,
            now_ms + ttl_ms_ - ttl_ms_ / 10 - until_ms));
  }

  std::shared_ptr<counting_invoker> watch_;
  store_lease lease_;
  std::uint64_t number_ = 0;  // counts leases
  std::uint64_t ttl_ms_ = 0;
  std::uint64_t trusted_until_ms_ = 0;
};

}  // namespace

std::unique_ptr<program> make_lease_program(program_parts parts, client_holdings& holdings) {
  return std::make_unique<lease_program>(std::move(parts), holdings);
}

}  // namespace atomix::sim
