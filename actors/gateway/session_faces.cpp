// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/session_faces.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/base/session_label.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>

namespace atomix::actors {

std::string describe_caller(
    const char* role, const std::string& principal, const std::string& address) {
  std::string text = role;
  if (!principal.empty()) {
    const std::string plain = absl::StrReplaceAll(principal, {{"\\", "\\x5c"}, {")", "\\x29"}});
    absl::StrAppend(&text, " (", escaped(plain, sentence_bytes_max), ")");
  }
  if (!address.empty()) absl::StrAppend(&text, " at ", address);
  return text;
}

void session_faces::note(session_id session, const std::shared_ptr<const client_face>& face) {
  if (entry& known = all_[session]; known.face != face) known.face = face;
}

const client_face& session_faces::of(session_id session) const {
  static const client_face unknown;
  const auto found = all_.find(session);
  return found == all_.end() || found->second.face == nullptr ? unknown : *found->second.face;
}

bool session_faces::is_closed(session_id session) const {
  const auto found = all_.find(session);
  return found != all_.end() && found->second.is_closed;
}

bool session_faces::is_closed_for(session_id session, const std::string& principal) const {
  if (!is_closed(session)) return false;
  const auto& face = all_.at(session).face;
  return face != nullptr && face->principal == principal;
}

std::string session_faces::describe(session_id session) const {
  const auto& [label, principal, address] = of(session);
  std::string text = absl::StrCat("session ", session.value());
  if (!label.empty()) absl::StrAppend(&text, " of '", escaped(label, label_bytes_max), "'");
  if (!principal.empty()) absl::StrAppend(&text, " (", escaped(principal), ")");
  if (!address.empty()) absl::StrAppend(&text, " at ", address);
  return text;
}

bool expiry_counter::add(std::uint64_t now_ms) {
  constexpr std::uint64_t period_ms = 10'000;
  constexpr std::uint64_t named_max = 20;
  ++total_;
  if (now_ms >= period_end_ms_) {
    period_end_ms_ = now_ms + period_ms;
    in_period_ = 0;
  }
  return ++in_period_ <= named_max;
}

}  // namespace atomix::actors
