// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/resource_type.hpp"

#include "resources/group/group.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::sim {
namespace {

// Members of few ids, so that they meet; some of them stay when their session ends.
class group_calls final : public calls_of<group> {
 public:
  using calls_of::calls_of;

  void call(prng& chance) override {
    const std::string id = draw_id(chance);
    const std::string text = draw_text(chance);
    const consistency level = draw_level(chance);
    switch (chance.below(14)) {
      case 0:
      case 1:
      case 2:
      case 3:
        return join(draw_membership(chance, id));
      case 4:
        return leave();
      case 5:
        return wait_for(it().update(text));
      case 6:
        return wait_for(it().resign());
      case 7:
        return wait_for(it().remove_member(id));
      case 8:
        return wait_for(it().members(level));
      case 9:
        return wait_for(it().leader(level));
      case 10:
        return wait_for(it().post("news", text));
      case 11:
        return wait_for(it().send_to_next("work", text));
      case 12:
        return wait_for(it().send_to(id, "work", text));
      default:
        return wait_for(it().send("news", text));
    }
  }
  void look() override { wait_for(it().members()); }
  [[nodiscard]] subscription listen(prng& /*chance*/, change_listener hear) override {
    return it().on_change([this, hear = std::move(hear)](const group_change& change) {
      if (hear(change.index)) static_cast<void>(it().members(consistency::sequential));
    });
  }

 private:
  void join(group_membership as) {
    wait_for(it().join(std::move(as)), [this](const absl::StatusOr<group_member>& joined) {
      if (joined.ok()) has_left_ = false;
    });
  }
  // A member that has left gets no more messages.
  void leave() {
    wait_for(it().leave(), [this](const absl::StatusOr<bool>& left) {
      if (left.ok()) has_left_ = true;
    });
  }
  [[nodiscard]] static std::string draw_id(prng& chance) { return absl::StrCat(chance.below(4)); }
  [[nodiscard]] group_membership draw_membership(prng& chance, const std::string& id) {
    group_membership as;
    if (chance.chance(3, 4)) as.id = id;
    as.data = parts().client;
    // Not for ever: senders wait for members that are away.
    if (has_everything() && chance.chance(1, 2))
      as.stays = std::chrono::milliseconds{chance.below(2'000)};
    const bool refuses = chance.chance(1, 4);
    as.on_message = [this, refuses](const group_message& m) -> absl::StatusOr<std::string> {
      if (has_left_) by().report("group", "a message came to a member that has left");
      if (refuses) return absl::UnavailableError("not now");
      return "seen " + m.content;
    };
    return as;
  }

  bool has_left_ = false;
};

}  // namespace

std::unique_ptr<call_generator> generate_group_calls(const generator_parts& parts) {
  return std::make_unique<group_calls>(parts);
}

}  // namespace atomix::sim
