// SPDX-License-Identifier: Apache-2.0
/// \file A container of numbers for replicated state that may grow large. A snapshot copies the
/// numbers, which is fast, and encodes the copy in slices. Its saved form is that of `Container`.
#pragma once

#include "resources/state/state.hpp"

#include <cstddef>
#include <memory>
#include <vector>

namespace atomix::resources {

template <class Container>
class many_numbers : public Container {
 public:
  using Container::Container;

  [[nodiscard]] std::shared_ptr<frozen_entries> freeze(type_version /*version*/) const {
    return std::make_shared<copy>(*this);
  }

 private:
  class copy final : public frozen_entries {
   public:
    explicit copy(const Container& all) {
      numbers_.reserve(all.size());
      for (const auto& number : all)
        numbers_.push_back(number);
    }
    [[nodiscard]] bool write_some(state_writer& to, std::size_t budget) override {
      // The cost of one number, in bytes that take as long to copy.
      constexpr std::size_t number_cost = 16;
      for (std::size_t spent = 0; next_ < numbers_.size() && spent <= budget; spent += number_cost)
        walk_state(numbers_[next_++], to);
      return next_ == numbers_.size();
    }

   private:
    std::vector<typename Container::value_type> numbers_;
    std::size_t next_ = 0;
  };
};

}  // namespace atomix::resources
