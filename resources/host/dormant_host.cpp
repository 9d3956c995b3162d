// SPDX-License-Identifier: Apache-2.0
// A resource that holds nothing, in its saved form. Whatever reads it loads a machine for a moment.
#include "resources/host/machine_host.hpp"

#include "raft/base/check.hpp"

#include <absl/strings/cord.h>

namespace atomix::resources {
namespace {

class dormant_host final : public machine_host {
 public:
  dormant_host(const dormant_kind& kind, std::string_view saved)
      : kind_(&kind), saved_(absl::string_view{saved.data(), saved.size()}) {}

  [[nodiscard]] bool is_dormant() const override { return true; }
  [[nodiscard]] std::unique_ptr<machine_host> awake() const override {
    std::unique_ptr<machine_host> host = kind_->make();
    const bool is_loaded = host->load(std::string{saved_});
    ATOMIX_CHECK(is_loaded, "a machine loads what it has saved");
    return host;
  }
  [[nodiscard]] batch_results run(const batch& work) override {
    ATOMIX_CHECK(work.tasks.empty(), "a resource is woken before it gets tasks");
    return {};
  }

  [[nodiscard]] std::string_view type_name() const override { return kind_->type_name; }
  [[nodiscard]] query_result query(
      session_id session, log_time now, std::string_view operation) const override {
    return awake()->query(session, now, operation);
  }
  [[nodiscard]] bool undoes(std::string_view operation) const override {
    return kind_->make()->undoes(operation);
  }
  [[nodiscard]] std::uint64_t state_hash() const override { return awake()->state_hash(); }
  void walk_slice(state_slice& slice) const override { awake()->walk_slice(slice); }
  [[nodiscard]] std::optional<std::string> save() const override { return std::string{saved_}; }
  [[nodiscard]] bool walk_saved(state_walk& walk) const override {
    return awake()->walk_saved(walk);
  }
  [[nodiscard]] std::string state_shape() const override { return kind_->make()->state_shape(); }

 private:
  const dormant_kind* kind_;
  absl::Cord saved_;  // a Cord is half the size of a string, with as much inline room
};

}  // namespace

std::shared_ptr<machine_host> make_dormant_host(const dormant_kind& kind, std::string_view saved) {
  return std::make_shared<dormant_host>(kind, saved);
}

}  // namespace atomix::resources
