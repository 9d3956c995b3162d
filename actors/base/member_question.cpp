// SPDX-License-Identifier: Apache-2.0
#include "actors/base/member_question.hpp"

#include "actors/base/parse.hpp"
#include "actors/base/refusal.hpp"

#include <utility>

namespace atomix::actors {

member_connection::member_connection(net::transport& network, const route& server)
    : network_(network), route_(server) {
  connection_ = network_.dial(route_.server, *this);
}

member_connection::~member_connection() {
  network_.close(connection_);
}

void member_connection::ask(wire::Request what, member_answer done) {
  if (!ended_.ok()) return done(ended_);
  waiting_.push_back(std::move(done));
  *unsent_.add_requests() = std::move(what);
  if (is_open_) send_questions({});
}

void member_connection::opened(net::connection_id, const std::string&) {
  is_open_ = true;
  wire::ClientHello hello;
  hello.set_hears_denials(true);  // `ask` may carry the requests of a session, too
  send_questions(greeting_on(route_, hello));
}

void member_connection::send_questions(std::string bytes) {
  net::append_message_frame(bytes, net::frame_type::requests, unsent_);
  unsent_.Clear();
  network_.send(connection_, std::move(bytes));
}

void member_connection::received(net::connection_id, std::vector<net::frame> frames) {
  for (const auto& f : frames) {
    const auto refusal =
        f.type == net::frame_type::refusal ? parse<wire::Refusal>(f) : std::nullopt;
    if (refusal) end(status_from_wire(refusal->code(), refusal->message()));
    auto batch =
        f.type == net::frame_type::responses ? parse<wire::ResponseBatch>(f) : std::nullopt;
    if (!batch) continue;
    // All clients get a redirect to a new leader. It answers no question.
    for (auto& r : *batch->mutable_responses())
      if (!r.has_redirect()) answer_next(std::move(r));
  }
}

void member_connection::closed(net::connection_id, const absl::Status& why) {
  end(why);
}

void member_connection::answer_next(const absl::StatusOr<wire::Response>& result) {
  if (waiting_.empty()) return;
  const member_answer done = std::move(waiting_.front());
  waiting_.pop_front();
  done(result);
}

// The first reason counts: a refusal comes before the connection closes.
void member_connection::end(const absl::Status& why) {
  ended_.Update(why);
  const absl::Status reason = ended_;
  for (const member_answer& done : std::exchange(waiting_, {}))
    done(reason);
}

std::shared_ptr<void> ask_member(
    net::transport& network, const route& server, wire::Request what, member_answer done) {
  auto connection = std::make_shared<member_connection>(network, server);
  connection->ask(std::move(what), std::move(done));
  return connection;
}

}  // namespace atomix::actors
