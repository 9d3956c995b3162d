// SPDX-License-Identifier: Apache-2.0
/// \file Decides which failures the entries of `known` accept.
#pragma once

#include "sim/guest/base/pattern.hpp"
#include "sim/run/system_under_test.hpp"
#include "sim/testing/campaign/outcome.hpp"

#include <absl/status/statusor.h>

#include <string>
#include <vector>

namespace atomix::testing {

/// An entry that names a role as a title does is a title, and is compared as text. Any other is a
/// pattern for whole words.
class known_failure {
 public:
  /// Errors: invalid_argument – it is neither a title nor a regular expression.
  [[nodiscard]] static absl::StatusOr<known_failure> of(
      const std::string& text, const sim::system_description& about);

  [[nodiscard]] const std::string& text() const { return text_; }
  [[nodiscard]] bool accepts(const failure_name& failed) const;
  /// For an assertion that has failed in that role, or has never passed.
  [[nodiscard]] bool accepts_assertion(const std::string& claim, const std::string& role) const {
    const std::string title = claim + ": " + role;
    return claim == text_ || accepts({title, title, true}) || accepts({claim, claim, true});
  }
  /// Returns the warning for an entry that has accepted nothing.
  [[nodiscard]] std::string warning_if_idle() const;

 private:
  std::string text_;
  // Each line of a pattern is an alternative. A title has none.
  std::vector<guest::pattern> of_words_;
  std::vector<guest::pattern> of_whole_claim_;
};

}  // namespace atomix::testing
