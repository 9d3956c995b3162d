// SPDX-License-Identifier: Apache-2.0
/// \file The damage that the disk of one replica has: at most one at a time.
#pragma once

#include "sim/service/damage/log_damage.hpp"

#include <cstdint>
#include <optional>

namespace atomix::sim {

enum class permanence : std::uint8_t { temporary, permanent };

/// The methods that change it return whether they changed anything.
class disk_damage {
 public:
  /// Does nothing if the disk is damaged already, or its log is too short.
  bool inflict(disk& media, damage_kind kind, prng chance, permanence lasts) {
    if (damage_) return false;
    damage_ = damage::inflict(media, kind, chance);
    lasts_ = lasts;
    return damage_.has_value();
  }
  /// Undoes temporary damage.
  bool repair(disk& media) {
    if (!damage_ || is_permanent()) return false;
    damage_->mend(media);
    damage_.reset();
    return true;
  }
  /// Forgets damage of a file that the log no longer uses.
  bool forget_if_unused(disk& media) {
    if (!damage_ || !damage_->is_gone(media)) return false;
    media.find_sectors();
    damage_.reset();
    return true;
  }

  [[nodiscard]] const std::optional<damage>& current() const { return damage_; }
  [[nodiscard]] bool is_permanent() const { return damage_ && lasts_ == permanence::permanent; }

 private:
  std::optional<damage> damage_;
  permanence lasts_ = permanence::temporary;
};

}  // namespace atomix::sim
