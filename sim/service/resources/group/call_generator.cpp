// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/calls_of.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/group/group.hpp"
#include "resources/group/machine.hpp"
#include "resources/handle/retry_when_full.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix {

inline std::string fields_of(const group_member& m) {
  return sim::text_of_all(m.id, m.data, m.joined, m.is_away);
}
inline std::string fields_of(const group_term& t) {
  return sim::text_of_all(t.term, t.leader.value_or(""), t.leader.has_value());
}
inline std::string fields_of(const group_reply& r) {
  return sim::text_of_all(r.member, r.content);
}

}  // namespace atomix

namespace atomix::sim {
namespace {

namespace group_proto = resources::group::proto;

std::string group_change_of(const any_message& event) {
  using enum group_change_kind;
  if (const auto* e = message_as<group_proto::Entered>(event))
    return text_of_all(joined, e->member(), std::nullopt);
  if (const auto* e = message_as<group_proto::Changed>(event))
    return text_of_all(updated, e->member(), std::nullopt);
  if (const auto* e = message_as<group_proto::Left>(event))
    return text_of_all(left, group_member{e->member(), {}, index_t{e->joined()}}, std::nullopt);
  return message_as<group_proto::Term>(event) ? text_of_all(term, std::nullopt, event) : "";
}

/// Returns the answers to `message` in `event`; empty if it has none.
std::vector<group_reply> answers_in(std::uint64_t message, const any_message& event) {
  const auto* e = message_as<group_proto::Handled>(event);
  std::vector<group_reply> all;
  if (e == nullptr || e->message() != message) return all;
  for (const group_proto::Handling& each : e->members()) {
    all.push_back({each.member(), each.content()});
    if (each.failed()) all.back().content = absl::AbortedError(each.content());
  }
  return all;
}

// Members share a few ids, so that they collide. Some of them stay when their session ends. The
// data of a member begins with the name of its client, unless it has joined without any.
class group_calls final : public calls_of<group, resources::group::machine> {
 public:
  using calls_of::calls_of;

  void bind(const std::shared_ptr<invoker>& session) override {
    calls_of::bind(session);
    member_.reset();
    removals_ = it().on_removed([this](const std::string& id) { on_removed(id); });
    losses_ = it().on_lost([this](index_t term) { on_lost(term); });
  }
  void session_over() override { expect_no_term("its session has ended"); }
  void unbind() override {
    belief_.reset();
    states_.cancel();
    losses_.cancel();
    removals_.cancel();
    calls_of::unbind();
  }

  void call(prng& rng) override {
    const std::string id = absl::StrCat(rng.below(4));
    const std::string text = absl::StrCat(parts().client, ": ", draw_text(rng));
    switch (rng.below(15)) {
      case 0:
        return leave();
      case 1:
        return update(text);
      case 2:
        return resign();
      case 3:
        return command<group_proto::Remove, group_proto::Answer>(id).from(
            noted(it().remove_member(id), beliefs().begin_revocation(id)));
      case 4:
      case 5:
      case 6:
        return read(rng, id);
      case 7:
      case 8:
      case 9:
      case 10:
        // The wait goes on if the handle is destroyed.
        return send(rng, rng.chance(1, 4) ? another() : it(), id, text);
      default:
        return join(draw_membership(rng, id, text));
    }
  }

  // A member is in the group until it leaves, or is told that it was removed.
  void look() override {
    const auto is_final = [this](const std::vector<group_member>& all) {
      return agrees_with(all);
    };
    look_at(it().members(consistency::atomic), "the group and its member disagree", is_final);
  }

  [[nodiscard]] bool agrees_with(const std::vector<group_member>& all) {
    bool is_there = false;
    for (const group_member& m : all) {
      if (m.is_away) continue;
      if (member_ && m.id == member_->first) {
        is_there = member_->second.empty() || member_->second == m.data;
        continue;
      }
      const bool may_be_kept = parts().notes.contains("without data: " + m.id);
      if (m.data.starts_with(parts().client + ":") && !may_be_kept) return false;
    }
    return is_there == member_.has_value();
  }

  [[nodiscard]] subscription listen(
      prng& /*rng*/, const std::shared_ptr<listener_check>& check) override {
    check->expect(monitor(), group_change_of);
    const auto listener = [this, check](const group_change& e) {
      if (check->hear(e.index, text_of_all(e.kind, e.member, e.term)))
        static_cast<void>(it().members(consistency::sequential));
    };
    return command<group_proto::Listen>().made(it().on_change(listener));
  }

 private:
  [[nodiscard]] listening observe_events() override {
    const auto on_state = [this](session_state state) {
      is_expired_ = state == session_state::expired;
      if (state == session_state::closed) term_ = {};
    };
    states_ = {monitor(), monitor()->watch_state(on_state)};
    return monitor()->observe([this](index_t at, const any_message& event) {
      const auto* elected = message_as<group_proto::Elected>(event);
      const bool is_news = member_ && at > joined_ && !may_hear_old_term_;
      if (elected != nullptr && is_news && elected->member() == member_->first)
        lead_in(index_t{elected->term()});
      const auto* gone = message_as<group_proto::Removed>(event);
      removed_ = gone != nullptr && at > joined_ ? gone->member() : "";
      if (const auto* e = message_as<group_proto::Message>(event)) message_ = as_text(*e);
    });
  }

  // The handle learns of the term after this generator does, so check it in a later event.
  void lead_in(index_t term) {
    term_ = term;
    if (term.is_none()) return;
    by().after(0, [this, term] {
      if (!is_bound() || !member_) return;
      belief_.reset();  // the old belief may be about the same term
      belief_ = believe(it().leadership(term), {.asked = asked_, .revoked_as = member_->first});
    });
  }

  void join(group_membership as) {
    const bool is_forever = as.stays == group_membership::always;
    const auto id = as.id.empty() ? std::nullopt : std::optional{as.id};
    const auto stays = is_forever ? std::chrono::milliseconds{} : as.stays;
    auto expected = command<group_proto::Join>(id, as.data, stays, is_forever, 0);
    expected.gives<group_proto::Joined>([this, data = as.data](const group_proto::Joined& r) {
      lead_in(index_t{r.term()});
      may_hear_old_term_ = false;
      return text_of_all(r.member(), data.empty() ? r.kept_data() : data, r.joined(), false);
    });
    if (as.data.empty()) parts().notes.insert("without data: " + as.id);
    is_joining_ = true;
    is_join_given_up_ = by().wrapper().is_last();
    const call_moment asked = beliefs().now();
    const bool answers_later = as.on_message && noise().chance(1, 3);
    const auto later = [this, answer = as.on_message](const group_message& m) {
      const promise<std::string> said;
      by().after(noise().below(80) * millisecond, [said, text = answer(m)] { said.set(text); });
      return said.get_future();
    };
    expected.from(
        answers_later ? it().join_with_handler(as, later) : it().join(as),
        [this, asked](const absl::StatusOr<group_member>& joined) {
          is_joining_ = false;
          if (!joined.ok()) return;
          asked_ = asked;
          member_ = {joined->id, joined->data};
          joined_ = joined->joined;
        });
  }

  /// Whether the client has closed its session without reading the result of its join.
  [[nodiscard]] bool is_join_unread() const { return is_join_given_up_ && by().is_leaving(); }

  void leave() {
    const fenced_grant lead = it().leadership(term_);
    const bool releases = lead.is_held() && noise().chance(1, 2);
    auto call = command<group_proto::Leave, group_proto::Answer>();
    if (releases) {
      call.with_retry();
      belief_.reset();  // what was given up is not reported as lost
      term_ = {};
    }
    call.from(releases ? lead.release() : it().leave(), [this](const auto& left) {
      const bool is_outage = resources::is_outage(left.status());
      if (certainty_of(left.status()) == certainty::not_done && !is_outage) return;
      member_.reset();
      term_ = {};
    });
  }

  void resign() {
    command<group_proto::Resign, group_proto::Answer>().from(
        it().resign(), [this](const absl::StatusOr<bool>& resigned) {
          // The answer may have overtaken the event of the term that it ends.
          if (resigned.value_or(false) && std::exchange(term_, {}).is_none())
            may_hear_old_term_ = true;
        });
  }

  // The answer to a join may have overtaken the event of a removal.
  void on_lost(index_t term) {
    const index_t known = std::exchange(term_, {});
    const bool has_cause =
        is_expired_ || by().is_without_session() || !removed_.empty() || is_joining_;
    if (!has_cause || (!known.is_none() && known != term)) {
      by().report(
          "group", absl::StrCat("term ", term.value(), " was reported as lost, but is not"));
    }
  }

  void expect_no_term(const char* why) {
    if (!std::exchange(term_, {}).is_none())
      by().report("group", absl::StrCat("a leader was not told that ", why));
  }

  void update(const std::string& data) {
    command<group_proto::Update, group_proto::Answer>(data).from(
        it().update(data), [this, data](const absl::StatusOr<bool>& updated) {
          if (member_ && updated.value_or(false)) member_->second = data;
        });
  }

  // Called when the member was removed: by an event, or because the cluster refused its rejoin.
  void on_removed(const std::string& id) {
    if (is_join_unread()) return;
    const bool has_cause = std::exchange(removed_, "") == id || by().is_without_session()
                           || is_lasting_refusal(monitor()->last_own_reply());
    if (!has_cause || !member_ || member_->first != id)
      by().report("group", absl::StrCat("the member ", id, " was reported as removed, but is not"));
    expect_no_term("it was removed");
    member_.reset();
  }

  void read(prng& rng, const std::string& id) {
    const freshness level = draw_level(rng);
    const auto one = [id](const group_proto::Members& reply) {
      const auto found = std::ranges::find(reply.members(), id, &group_proto::Member::member);
      return found == reply.members().end() ? "nil" : as_text(*found);
    };
    switch (rng.below(3)) {
      case 0:
        return query<group_proto::GetMembers, group_proto::Members>(level).from(
            it().members(level));
      case 1:
        return query<group_proto::GetMembers>(level).gives<group_proto::Members>(one).from(
            it().member(id, level));
      default:
        return query<group_proto::GetTerm, group_proto::Term>(level).from(it().leader(level));
    }
  }

  void send(prng& rng, const group& with, const std::string& id, const std::string& text) {
    const auto check = [this, text](const absl::StatusOr<group_reply>& reply) {
      if (reply.ok()) check_answer(*reply, text);
    };
    switch (rng.below(4)) {
      case 0:
        return command<group_proto::Send>("news", text, group_proto::ALL, "")
            .gives<group_proto::Sent>([](const auto& r) { return as_text(r.receivers()); })
            .from(with.post("news", text));
      case 1:
        return message_to(group_proto::NEXT, "", text).from(with.send_to_next("work", text), check);
      case 2:
        return message_to(group_proto::MEMBER, id, text)
            .from(with.send_to(id, "work", text), check);
      default:
        return message_to(group_proto::ALL, "", text)
            .from(with.send("work", text), [this, text](const auto& all) {
              for (const group_reply& each : all.value_or(std::vector<group_reply>{}))
                check_answer(each, text);
            });
    }
  }

  [[nodiscard]] expected_call message_to(
      group_proto::Receivers to, const std::string& id, const std::string& text) const {
    const bool is_for_all = to == group_proto::ALL;
    const std::string nobody = is_for_all ? "[]" : as_text(absl::NotFoundError("no member"));
    return command<group_proto::Send>("work", text, to, id)
        .gives<group_proto::Sent>(
            [nobody](const auto& r) { return r.receivers() == 0 ? nobody : ""; })
        .or_ends_with([is_for_all](std::uint64_t message, const any_message& event) -> std::string {
          const std::vector<group_reply> all = answers_in(message, event);
          if (all.empty()) return {};
          return is_for_all ? as_text(all) : as_text(all.front());
        });
  }

  // Checks one reply: the member's answer, or an error that it left or takes no messages.
  void check_answer(const group_reply& reply, const std::string& text) {
    const std::string error{reply.content.status().message()};
    const bool fits = reply.content.ok()
                          ? *reply.content == absl::StrCat(reply.member, " saw ", text)
                          : error == "not now" || error.starts_with("The member ");
    if (!fits) by().report("group", as_text(text) + " was answered with " + as_text(reply) + error);
  }

  [[nodiscard]] absl::StatusOr<std::string> answer(const group_message& m, bool refuses) {
    if (is_join_unread()) return absl::UnavailableError("not now");
    const std::string id = member_ ? member_->first : "";
    if (!member_) by().report("group", "a message came to a member that has left");
    const std::string got = text_of_all(m.number, id, m.topic, m.content);
    if (got != message_)
      by().report("group", absl::StrCat("a member got the message ", got, ", not ", message_));
    if (refuses) return absl::UnavailableError("not now");
    return absl::StrCat(id, " saw ", m.content);
  }

  [[nodiscard]] group_membership draw_membership(
      prng& rng, const std::string& id, const std::string& data) {
    group_membership as;
    if (rng.chance(3, 4)) as.id = id;
    as.data = data;
    if (has_everything() && rng.chance(1, 2)) as.stays = draw_timeout(rng, 2'000);
    // Senders would wait for ever for such a member, so it is given an id that the cluster refuses.
    if (has_everything() && rng.chance(1, 16)) {
      as.stays = group_membership::always;
      as.id.assign(257, 'x');
    }
    const bool refuses = rng.chance(1, 4);
    if (rng.chance(7, 8)) {
      as.on_message = [this, refuses](const group_message& m) {
        return answer(m, refuses);
      };
    }
    if (rng.chance(1, 8)) as.data.clear();
    return as;
  }

  // Id and data, as the handle reported them.
  std::optional<std::pair<std::string, std::string>> member_;
  index_t joined_;
  bool is_joining_ = false;
  bool is_join_given_up_ = false;
  index_t term_;                    // the term in which the member is known to lead
  call_moment asked_ = 0;           // when the membership was asked for
  std::shared_ptr<belief> belief_;  // the belief in the last term; kept after its end
  bool may_hear_old_term_ = false;
  bool is_expired_ = false;
  listening states_;
  listening removals_;
  listening losses_;
  // From the last events of the session:
  std::string removed_;
  std::string message_;
};

}  // namespace

std::unique_ptr<call_generator> generate_group_calls(const generator_parts& parts) {
  return std::make_unique<group_calls>(parts);
}

}  // namespace atomix::sim
