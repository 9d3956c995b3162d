// SPDX-License-Identifier: Apache-2.0
#include "sim/service/cluster/tiny_machines.hpp"

#include "instrumentation/limit.hpp"

#include <cstdint>
#include <memory>
#include <optional>

namespace atomix::sim {
namespace {

class tiny_machine_host final : public resources::machine_host {
 public:
  explicit tiny_machine_host(std::string_view type)
      : type_(tiny_type_of(type)), usual_(resources::make_machine_host(type)) {}

  [[nodiscard]] std::string_view type_name() const override { return type_; }
  [[nodiscard]] resources::batch_results run(const resources::batch& work) override {
    const tiny_limits limits;
    return usual_->run(work);
  }
  [[nodiscard]] resources::query_result query(
      session_id session, log_time now, std::string_view operation) const override {
    const tiny_limits limits;
    return usual_->query(session, now, operation);
  }
  [[nodiscard]] bool hears_time_of_day() const override { return usual_->hears_time_of_day(); }
  [[nodiscard]] std::optional<std::uint64_t> awaited_time_of_day() const override {
    return usual_->awaited_time_of_day();
  }
  [[nodiscard]] bool undoes(std::string_view operation) const override {
    return usual_->undoes(operation);
  }
  [[nodiscard]] std::uint64_t state_hash() const override { return usual_->state_hash(); }
  void walk_slice(resources::state_slice& slice) const override { usual_->walk_slice(slice); }
  [[nodiscard]] std::optional<std::string> save() const override { return usual_->save(); }
  [[nodiscard]] bool walk_saved(resources::state_walk& walk) const override {
    return usual_->walk_saved(walk);
  }
  [[nodiscard]] std::string state_shape() const override { return usual_->state_shape(); }
  // This host has no `read`, so it is loaded in one piece, like the hosts of users' tests.
  [[nodiscard]] bool load(std::string_view saved) override { return usual_->load(saved); }

 private:
  std::string type_;
  std::unique_ptr<resources::machine_host> usual_;
};

}  // namespace

std::string tiny_type_of(std::string_view type) {
  return "tiny " + std::string{type};
}

resources::machine_registry with_tiny_types(resources::machine_registry machines) {
  for (const char* type : {"bus", "group", "map", "multimap", "queue", "set", "tasks"})
    machines.add(tiny_type_of(type), [type] { return std::make_unique<tiny_machine_host>(type); });
  return machines;
}

}  // namespace atomix::sim
