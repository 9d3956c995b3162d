// SPDX-License-Identifier: Apache-2.0
#include "resources/machine/request_line.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::resources {

void reply_with_token(commit_context& c) {
  waiting::proto::Asked reply;
  reply.set_token(c.index().value());
  c.reply(reply);
}

void request_line::wait(commit_context& c, std::uint64_t amount, wait_limit_ms limit) {
  waiting::proto::Asked reply;
  if (limit == 0U) return c.reply(reply);
  if (size() >= requests_max)
    return c.fail(absl::ResourceExhaustedError(absl::StrCat(size(), " calls wait already.")));
  add(c.index(), {c.session(), amount});
  if (limit) c.schedule(c.index().value(), later(c.now(), *limit));
  reply.set_request(c.index().value());
  c.reply(reply);
}

void request_line::add(index_t name, const request& added) {
  requests_.emplace_hint(requests_.end(), name, added);
  by_session_.emplace(added.session, name);
  total_ += added.amount;
}

void request_line::end(commit_context& c, index_t name, ending how, index_t token) {
  const auto found = requests_.find(name);
  if (found == requests_.end()) return;
  waiting::proto::Ended event;
  event.set_request(name.value());
  event.set_how(how);
  event.set_token(token.value());
  c.publish(found->second.session, encode_op<waiting_events>(event));
  drop(c, name);
}

void request_line::end_all(commit_context& c, ending how, index_t token) {
  while (!empty())
    end(c, requests_.begin()->first, how, token);
}

bool request_line::withdraw(commit_context& c, index_t name) {
  if (!has(c.session(), name)) return false;
  end(c, name, waiting::proto::Ended::WITHDRAWN);
  return true;
}

void request_line::drop(commit_context& c, index_t name) {
  const request dropped = requests_.at(name);
  c.cancel(name.value());
  requests_.erase(name);
  by_session_.erase({dropped.session, name});
  total_ -= dropped.amount;
}

void request_line::drop_session(commit_context& c, session_id session) {
  auto next = by_session_.lower_bound({session, index_t{}});
  while (next != by_session_.end() && next->first == session)
    drop(c, (next++)->second);
}

void request_line::list_sessions(summary_view& into) const {
  for (const auto& [name, each] : requests_) {
    if (into.sessions.size() > summary_view::sessions_max) return;
    into.sessions.push_back(each.session);
  }
}

void request_line::on_loaded() {
  by_session_.clear();
  total_ = 0;
  for (const auto& [name, each] : requests_) {
    by_session_.emplace(each.session, name);
    total_ += each.amount;
  }
}

}  // namespace atomix::resources
