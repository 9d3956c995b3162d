// SPDX-License-Identifier: Apache-2.0
/// \file Quick proofs that the history of one key of a map is not linearizable, from the texts that
/// gets returned.
#pragma once

#include "sim/checker/models/model.hpp"

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

namespace atomix::checker {

[[nodiscard]] bool writes_key(const operation& op);    ///< put, append, delete
[[nodiscard]] bool replaces_key(const operation& op);  ///< put, delete
/// What a put or append writes.
[[nodiscard]] const value& content_of(const operation& op);

/// A get must return what the last put before it wrote, or what was there at first, and all that
/// was appended since.
class map_precheck {
 public:
  map_precheck(const part& p, const value& initial);

  /// Looks for an acknowledged write that get `i` lacks, although no put can have replaced it.
  [[nodiscard]] std::optional<counterexample> look_at(std::size_t i) const;
  /// Looks for two gets of which neither is a prefix of the other. Without puts that is impossible.
  [[nodiscard]] std::optional<counterexample> different_orders() const;

 private:
  [[nodiscard]] const std::string* text_of(const operation& get) const;
  [[nodiscard]] std::string_view begins(const operation* replacing) const;
  // Returns the latest writes that were acknowledged before the get and are missing from `text`.
  [[nodiscard]] std::vector<const operation*> missing(
      const operation& get, std::string_view text) const;

  const part& part_;
  const value& initial_;
  std::vector<const operation*> acknowledged_;  // put, append, delete, by return
  std::vector<const operation*> replacing_;     // put, delete
};

}  // namespace atomix::checker
