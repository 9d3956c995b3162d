// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/logins/login_table.hpp"

#include "resources/access/machine.hpp"

namespace atomix::server::etcd {
namespace {

namespace rules_proto = resources::access::proto;

// As with etcd's own tokens, a token that is in use does not expire, because several client
// libraries never renew theirs.
constexpr std::uint64_t unused_token_ms_max = 300'000;

bool has_certificate(const caller& from) {
  return !from.principal.empty() && from.principal != http::no_certificate;
}

}  // namespace

absl::Status not_private() {
  return absl::PermissionDeniedError("passwords and tokens are accepted only over TLS or loopback");
}

login_table::login_table(backend& cluster, std::function<void()> on_change)
    : backend_(cluster), on_change_(std::move(on_change)) {}

void login_table::tick(std::uint64_t now_ms) {
  now_ms_ = now_ms;
  if (now_ms >= next_question_ms_ && !std::exchange(*is_asking_, true)) ask();
  if (now_ms < next_sweep_ms_) return;
  next_sweep_ms_ = now_ms + 10'000;
  std::erase_if(tokens_, [now_ms](const auto& each) {
    return now_ms > each.second.used_ms + unused_token_ms_max;
  });
}

// Asks for the table. The query waits until that changes.
void login_table::ask() {
  rules_proto::List query;
  query.set_logins(true);
  if (last_change_) query.set_known_change(*last_change_);
  const auto receive = [this, weak = std::weak_ptr{is_asking_}](const absl::StatusOr<outcome>& r) {
    if (weak.expired()) return;
    *is_asking_ = false;
    on_answer(resources::parse_reply<rules_proto::Rules>(r));
  };
  backend_.cluster()
      .session(traffic::watches, {})
      ->query(
          {resources::access::system_name, resources::access::system_name},
          resources::encode_op<resources::access::machine::queries>(query),
          is_known_ ? consistency::sequential : consistency::atomic,
          receive);
}

// The leader denies the query if it has rules and does not take this server for a member.
void login_table::on_answer(const absl::StatusOr<rules_proto::Rules>& answer) {
  if (!answer.ok() && !absl::IsPermissionDenied(answer.status())) return;
  confirmed_ms_ = now_ms_;
  if (answer.ok()) {
    const rules_proto::Logins& now = answer->logins();
    if (std::exchange(last_change_, now.last_change()) == now.last_change()) return;
    has_rules_ = now.has_rules();
    passwords_.clear();
    for (const stored_password& each : now.passwords())
      passwords_[each.principal()] = each;
  } else {
    has_rules_ = true;
    last_change_.reset();
    next_question_ms_ = now_ms_ + 4'000;
  }
  is_known_ = true;
  std::erase_if(tokens_, [this](const auto& each) { return !check(each.second.who).ok(); });
  on_change_();
}

const stored_password* login_table::find(const std::string& principal) const {
  const auto found = passwords_.find(principal);
  return found == passwords_.end() ? nullptr : &found->second;
}

bool login_table::needs_table(const caller& from, const std::string& token) {
  return !token.empty() || !has_certificate(from);
}

// As in etcd, a token takes precedence over a certificate, and is ignored while there are no
// passwords.
absl::StatusOr<identity> login_table::identify(const caller& from, const std::string& token) {
  if (token.empty() || !has_passwords()) {
    return identity{
        has_certificate(from) ? identity::proof::certificate : identity::proof::none,
        from.principal};
  }
  if (!from.is_private) return not_private();
  absl::StatusOr<identity> who = identify(token);
  if (who.ok() && !from.principal.empty()) who->principal = who->user;
  return who;
}

absl::StatusOr<identity> login_table::identify(const std::string& token) {
  constexpr std::size_t tokens_max = 100'000;
  if (const auto used = tokens_.find(token); used != tokens_.end()) {
    used->second.used_ms = now_ms_;
    return used->second.who;
  }
  const std::optional<token_claim> claim = claim_of(token);
  const stored_password* const stored = claim ? find(claim->principal) : nullptr;
  if (!claim || stored == nullptr || claim->expires_s <= backend_.cluster().time_of_day_s()
      || !is_signed_for(*stored, token))
    return invalid_token();
  identity who{identity::proof::token, "", claim->principal, stored->salt()};
  if (tokens_.size() < tokens_max) tokens_[token] = {who, now_ms_};
  return who;
}

absl::Status login_table::check(const identity& who) const {
  const bool needs_proof = backend_.cluster().needs_credentials || has_rules_ || has_passwords();
  if (who.by == identity::proof::none && needs_proof) return no_user_name();
  if (who.by != identity::proof::token) return absl::OkStatus();
  const stored_password* const stored = find(who.user);
  return stored != nullptr && stored->salt() == who.salt ? absl::OkStatus() : invalid_token();
}

}  // namespace atomix::server::etcd
