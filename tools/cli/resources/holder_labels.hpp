// SPDX-License-Identifier: Apache-2.0
/// \file The column "label" of verbs that show holders and leaders. The leader knows the labels. If
/// it does not answer at once, the verb prints its answer without them.
#pragma once

#include "resources/machine/holder.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "tools/cli/call.hpp"

namespace atomix::tools {

class holder_labels {
 public:
  /// Fetches the labels for the resource that `a` names: see `client::labels_at`.
  holder_labels(
      const client& c, const call_arguments& a, const std::vector<session_id>& sessions = {}) {
    if (c.state() != session_state::connected) return;
    const auto timeout = std::min(a.timeout, std::chrono::milliseconds{1'000});
    all_ = await(c.labels_at(a.name, sessions), timeout).value_or(std::vector<labelled_session>{});
    for (const labelled_session& each : all_) {
      by_session_[each.session] = each.label;
      by_member_[each.member] = each.label;
    }
  }

  [[nodiscard]] field::datum of(session_id session) const { return in(by_session_, session); }
  [[nodiscard]] field::datum of(const std::string& member) const { return in(by_member_, member); }
  /// Returns the labels of the first holders, joined into one text.
  [[nodiscard]] field::datum joined() const {
    if (std::ranges::all_of(all_, [](const auto& each) { return each.label.empty(); })) return {};
    std::string text;
    for (std::size_t i = 0; i < all_.size(); ++i) {
      if (i == resources::summary_view::sessions_max) return text + "; ...";
      text += (i == 0 ? "" : "; ") + to_text(unless_empty(all_[i].label));
    }
    return text;
  }

 private:
  template <class Key>
  static field::datum in(const std::map<Key, std::string>& labels, const Key& key) {
    const auto found = labels.find(key);
    return found == labels.end() ? field::datum{} : unless_empty(found->second);
  }

  std::vector<labelled_session> all_;
  std::map<session_id, std::string> by_session_;
  std::map<std::string, std::string> by_member_;
};

}  // namespace atomix::tools
