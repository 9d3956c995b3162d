// SPDX-License-Identifier: Apache-2.0
#include "actors/health/damage_findings.hpp"

#include "actors/base/escaped_text.hpp"

#include <absl/strings/str_cat.h>

#include <set>

namespace atomix::actors::health_rules {

void add_damage_findings(const member_answers& given, cluster_health& to) {
  std::set<std::uint64_t> seen;
  for (const auto& [endpoint, answer] : given) {
    if (!answer.ok() || answer->damage.found == 0 || !seen.insert(answer->id).second) continue;
    const damage_status& damage = answer->damage;
    const bool is_repaired = damage.mended == damage.found;
    const std::string sentence = absl::StrCat(
        escaped(answer->name),
        is_repaired ? " has mended a damaged file: " : " has a damaged file: ",
        escaped(damage.cause, sentence_bytes_max),
        " ",
        escaped(damage.action, sentence_bytes_max),
        " Check its disk.");
    if (is_repaired) {
      to.notes.push_back({health_issue::mended, answer->name, "", sentence});
    } else {
      to.problems.insert(
          to.problems.begin(), {health_issue::damaged, answer->name, endpoint, sentence});
    }
  }
}

void add_lost_directories(const member_answers& given, cluster_health& to) {
  std::set<std::uint64_t> seen;
  for (const auto& [endpoint, answer] : given) {
    if (!answer.ok() || !answer->directory_is_gone || !seen.insert(answer->id).second) continue;
    const std::string sentence = absl::StrCat(
        escaped(answer->name),
        " has lost its data directory, and takes no entries. Move the directory back, or restart "
        "the member if a majority is healthy without it. Otherwise first save a backup: atomix "
        "snapshot save FILE --stale.");
    to.problems.push_back({health_issue::directory_gone, answer->name, endpoint, sentence});
  }
}

}  // namespace atomix::actors::health_rules
