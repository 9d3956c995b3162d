// SPDX-License-Identifier: Apache-2.0
#include "resources/state/sliced_state.hpp"

#include <cstdint>
#include <string_view>

namespace atomix::resources {

class sliced_state::first_walk final : public state_walk {
 public:
  first_walk(sliced_state& into, std::size_t bytes_max) : into_(into), bytes_max_(bytes_max) {}

  void number(std::uint64_t value) override {
    if (fits(sizeof value)) writer_.number(value);
  }
  void bytes(std::string_view value) override {
    if (fits(sizeof(std::uint64_t) + value.size())) writer_.bytes(value);
  }
  [[nodiscard]] bool takes_all() const override { return true; }
  [[nodiscard]] bool has_stopped() const override { return into_.first_bytes_ > bytes_max_; }
  [[nodiscard]] std::shared_ptr<frozen_entries>* place_for_frozen() override {
    end_piece();
    return &into_.deferred_.emplace_back().entries;
  }
  void end_piece() {
    if (into_.deferred_.empty()) {
      into_.pieces_.push_back(writer_.take());
    } else {
      into_.deferred_.back().following = writer_.take();
    }
  }

 private:
  bool fits(std::size_t size) {
    into_.first_bytes_ += size;
    return !has_stopped();
  }

  sliced_state& into_;
  const std::size_t bytes_max_;
  state_writer writer_;
};

std::optional<sliced_state> sliced_state::of(
    const std::function<bool(state_walk&)>& show, std::size_t bytes_max) {
  sliced_state made;
  first_walk walk{made, bytes_max};
  if (!show(walk) || walk.has_stopped()) return std::nullopt;
  walk.end_piece();
  return made;
}

std::size_t sliced_state::encode_some(std::size_t budget) {
  deferred& current = deferred_[next_];
  state_writer writer;
  const bool has_ended = current.entries->write_some(writer, budget);
  if (has_ended) {
    writer.append(current.following);
    current = {};
    ++next_;
  }
  // All pieces stay in memory until they are written.
  pieces_.emplace_back(writer.take()).shrink_to_fit();
  return has_ended ? pieces_.back().size() : budget;
}

}  // namespace atomix::resources
