// SPDX-License-Identifier: Apache-2.0
// Bugs that need several members to lead in turn. Three members run Raft, and each
// leader tells an observer what is committed, as it would tell its clients.
#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <format>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "tests/sim/guest/deep_bugs/journal.hpp"
#include "tests/sim/guest/deep_bugs/link.hpp"
#include "tests/sim/guest/deep_bugs/twin.hpp"

namespace deep_bugs {
namespace {

constexpr int members = 3;
constexpr int nobody = -1;
constexpr int batch_max = 4;
constexpr std::chrono::milliseconds tick_length{100};
constexpr int election_ticks = 4;

enum packet_kind : std::uint8_t { poll, poll_reply, vote, vote_reply, append, append_reply };
enum record_kind : std::uint8_t { vote_record, entry_record, commit_record, epoch_record };

// An entry is only its term. With its index, that identifies it.
struct packet {
  packet_kind kind = poll;
  int term = 0;
  int index = 0;  // the last entry of a candidate, the one before `entries`, or the one to try next
  int index_term = 0;
  bool agrees = false;
  int commit = 0;
  int count = 0;
  std::array<int, batch_max> entries = {};
  int from = nobody;
};

class member {
 public:
  explicit member(cluster_bug bug) : bug_(bug), self_(node_number() - 1) {
    for (int i = 0; i < members; ++i)
      addresses_.push_back(address_of(std::format("node{}", i + 1).c_str()));
    for (const record& each : disk_.recover())
      replay(each);
    led_term_ = term_;  // a vote may arrive twice, and it may have led before its crash
    say("ready");
  }

  [[noreturn]] void run() {
    using clock = std::chrono::steady_clock;
    for (auto next_tick = clock::now();; next_tick = clock::now() + tick_length) {
      while (clock::now() < next_tick) {
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(next_tick - clock::now());
        if (const auto got = port_.receive(std::max(0, static_cast<int>(left.count()))))
          receive(*got);
      }
      tick();
    }
  }

 private:
  // --- The log

  [[nodiscard]] int last() const { return static_cast<int>(log_.size()) - 1; }
  [[nodiscard]] int term_at(int index) const { return log_.at(static_cast<std::size_t>(index)); }
  void cut_behind(int index) {
    log_.resize(static_cast<std::size_t>(std::min(index, last())) + 1);
    commit_ = std::min(commit_, last());
  }

  void replay(const record& r) {
    if (r.kind == vote_record) {
      term_ = r.first;
      voted_ = r.second;
    }
    if (r.kind == commit_record) commit_ = std::min(r.first, last());
    if (r.kind == epoch_record) epoch_ = r.first;
    if (r.kind != entry_record) return;
    if (bug_ == cluster_bug::truncation_in_memory && r.first <= last()) return;
    cut_behind(r.first - 1);
    log_.push_back(r.second);
  }

  void save(const record& r) const {
    disk_.write({&r, 1});
    disk_.sync();
  }

  // Puts the entries behind `index`.
  void store(int index, std::span<const int> entries) {
    std::vector<record> records;
    for (const int term : entries) {
      ++index;
      if (index <= last() && term_at(index) == term) continue;
      if (index <= last()) say(std::format("truncates its log at {}", index));
      cut_behind(index - 1);
      log_.push_back(term);
      records.push_back({entry_record, index, term});
    }
    if (records.empty()) return;
    const bool catches_up = records.size() > 1;
    if (catches_up) say(std::format("catches up to {}", index));
    records.push_back({commit_record, commit_});
    disk_.write(records);
    if (!catches_up || bug_ != cluster_bug::unsynced_catch_up) disk_.sync();
  }

  // --- Elections

  static int drawn_timeout() {
    return election_ticks + static_cast<int>(::arc4random_uniform(election_ticks));
  }

  // The term by which logs are compared.
  [[nodiscard]] int epoch() const { return std::max(epoch_, term_at(last())); }

  void enter(int term, int voted) {
    if (term > term_) leader_ = nobody;
    save({vote_record, term_ = term, voted_ = voted});
  }

  void ask_all(packet_kind kind) {
    for (int to = 0; to < members; ++to)
      if (to != self_) send(to, {kind, term_, last(), epoch()});
  }

  void answer_candidate(const packet& p) {
    const bool is_free = p.kind == poll ? leader_ != self_ && silent_ticks_ >= election_ticks - 1
                                        : voted_ == nobody || voted_ == p.from;
    if (!is_free || std::pair{p.index_term, p.index} < std::pair{epoch(), last()}) return;
    if (p.kind == vote) {
      enter(term_, p.from);
      silent_ticks_ = 0;
      say(std::format("votes for node{}", p.from + 1));
    }
    send(p.from, {p.kind == poll ? poll_reply : vote_reply, term_});
  }

  void lead() {
    leader_ = self_;
    next_.fill(last() + 1);
    reported_ = 0;
    store(last(), {&term_, 1});
    say(std::format("leads in term {}", term_));
  }

  // --- Replication

  void tick() {
    if (leader_ != self_) {
      if (++silent_ticks_ < timeout_) return;
      timeout_ = silent_ticks_ + drawn_timeout();
      leader_ = nobody;
      return ask_all(poll);
    }
    if (::arc4random_uniform(2) == 0) store(last(), {&term_, 1});
    for (int to = 0; to < members; ++to) {
      const int before = next_of(to) - 1;
      packet p{append, term_, before, term_at(before), false, commit_};
      for (; p.count < batch_max && before + p.count < last(); ++p.count)
        p.entries.at(static_cast<std::size_t>(p.count)) = term_at(before + p.count + 1);
      if (to != self_) send(to, p);
    }
  }

  void follow(const packet& p) {
    silent_ticks_ = 0;
    timeout_ = drawn_timeout();
    if (std::exchange(leader_, p.from) != p.from) say(std::format("follows node{}", p.from + 1));
    const bool is_new = std::exchange(followed_term_, term_) != term_;
    if (is_new && bug_ == cluster_bug::truncation_to_commit && term_at(last()) < term_)
      cut_behind(commit_);
    if (p.index > last()) return send(p.from, {append_reply, term_, last() + 1});
    const bool passes = bug_ == cluster_bug::diverged_epochs && term_at(p.index) > p.index_term;
    if (term_at(p.index) != p.index_term && !passes)
      return send(p.from, {append_reply, term_, std::min(p.index, commit_ + 1)});
    if (bug_ == cluster_bug::epoch_before_log && epoch_ < term_)
      save({epoch_record, epoch_ = term_});
    store(p.index, std::span{p.entries}.first(static_cast<std::size_t>(p.count)));
    commit_ = std::max(commit_, std::min(p.commit, p.index + p.count));
    send(p.from, {append_reply, term_, p.index + p.count + 1, 0, true});
  }

  // The leader and one follower are a majority.
  void hear_follower(const packet& p) {
    next_of(p.from) = std::min(p.index, last() + 1);
    const int held = next_of(p.from) - 1;
    if (!p.agrees || (term_at(held) != term_ && bug_ != cluster_bug::old_term_commit)) return;
    commit_ = std::max(commit_, held);
    for (; reported_ < commit_; ++reported_)
      port_.send(observer_, {append, term_, reported_ + 1, term_at(reported_ + 1)});
  }

  void receive(const packet& p) {
    if (p.term > term_) enter(p.term, nobody);
    if (p.term < term_) return send(p.from, {append_reply, term_, last() + 1});
    if (p.kind == poll || p.kind == vote) answer_candidate(p);
    if (p.kind == poll_reply && leader_ == nobody && silent_ticks_ >= election_ticks) {
      enter(term_ + 1, self_);
      say(std::format("campaigns in term {}", term_));
      ask_all(vote);
    }
    if (p.kind == vote_reply && leader_ == nobody && led_term_ != term_) {
      led_term_ = term_;
      lead();
    }
    if (p.kind == append) follow(p);
    if (p.kind == append_reply && leader_ == self_) hear_follower(p);
  }

  int& next_of(int follower) { return next_.at(static_cast<std::size_t>(follower)); }
  void send(int to, packet p) const {
    p.from = self_;
    port_.send(addresses_.at(static_cast<std::size_t>(to)), p);
  }

  const cluster_bug bug_;
  const int self_;
  const port<packet> port_;
  const addrinfo* const observer_ = address_of("observer1");
  std::vector<const addrinfo*> addresses_;
  journal disk_;
  std::vector<int> log_{0};
  int term_ = 0;
  int voted_ = nobody;
  int commit_ = 0;
  int epoch_ = 0;
  int leader_ = nobody;
  int followed_term_ = 0;
  int led_term_ = 0;
  int silent_ticks_ = 0;
  int timeout_ = drawn_timeout();
  std::array<int, members> next_ = {};
  int reported_ = 0;
};

}  // namespace

void run_member(cluster_bug bug) {
  member{bug}.run();
}

void observe_cluster(bool /*has_bug*/) {
  const port<packet> own;
  say("ready");
  for (std::map<int, int> committed;;) {
    const auto got = own.receive(-1);
    if (!got) continue;
    const int first = committed.try_emplace(got->index, got->index_term).first->second;
    expect(first == got->index_term, "a committed entry has changed");
  }
}

}  // namespace deep_bugs
