// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/history/cat.hpp"
#include "sim/checker/models/models.hpp"
#include "sim/checker/workloads/workloads.hpp"

#include <map>

namespace atomix::checker {

absl::Status at_operation(const operation& op, const absl::Status& error) {
  if (error.ok()) return error;
  return absl::InvalidArgumentError(cat(called_at(op), ": ", std::string{error.message()}));
}

absl::Status check_unique_ids(const part& p, anomaly_report& report) {
  std::map<value, std::size_t> first;  // the operation that got each id
  for (std::size_t i = 0; i < p.size(); ++i) {
    const operation& op = p.at(i);
    const absl::Status fits = op.f == "generate" ? check_result(op, !op.result.is_nil(), "an id")
                                                 : unknown_operation(op, "unique-ids", "generate");
    if (!fits.ok()) return at_operation(op, fits);
    if (op.known != certainty::ok) continue;
    const std::size_t other = first.try_emplace(op.result, i).first->second;
    if (other == i) continue;
    report.add("duplicate-id", [&] {
      const std::string sentence =
          cat("The ", describe(op), " got the same id as the ", describe(p.at(other)), ".");
      return anomaly{{}, {sentence}, {{p.numbers[i]}, {p.numbers[other]}}};
    });
  }
  return absl::OkStatus();
}

}  // namespace atomix::checker
