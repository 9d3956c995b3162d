// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/self_described.hpp"

#include <algorithm>

namespace atomix::checker {

std::vector<modelled_part> split_by_model(const history& h, const std::string& model) {
  std::vector<modelled_part> parts;
  for (std::size_t i = 0; i < h.operations.size(); ++i) {
    const operation& op = h.operations[i];
    const std::string& name = model.empty() ? op.model : model;
    if (name.empty()) continue;
    auto given = h.initial_values.find(op.key.value_or(value{}));
    if (given == h.initial_values.end()) given = h.initial_values.find(value{});
    const auto initial =
        given == h.initial_values.end() ? std::nullopt : std::optional{given->second};
    auto own = std::find_if(parts.begin(), parts.end(), [&](const modelled_part& part) {
      return part.model == name && part.initial == initial;
    });
    if (own == parts.end()) {
      own = parts.insert(parts.end(), {name, {}, {}, initial});
      own->operations.source = h.source + ", " + name;
      own->operations.nil = h.nil;
      own->operations.failed_cas_observes = h.failed_cas_observes;
    }
    own->operations.operations.push_back(op);
    own->numbers.push_back(i);
  }
  return parts;
}

}  // namespace atomix::checker
