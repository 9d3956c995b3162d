// SPDX-License-Identifier: Apache-2.0
#include "actors/session/link/member_link.hpp"

#include "actors/base/oldest_peer.hpp"
#include "actors/base/parse.hpp"

namespace atomix::actors {

void member_link::add(const net::query_request& query) {
  if (!connection_) connection_ = network_.dial(*options_.read_from, handler_);
  out_.add(query);
}

void member_link::flush() {
  if (!its_cluster_ || out_.empty()) return;
  network_.send(*connection_, out_.take_frames(options_.frame_bytes_max));
}

void member_link::close() {
  if (const auto open = std::exchange(connection_, {})) network_.close(*open);
  is_open_ = false;
  its_cluster_.reset();
  out_.clear();
}

void member_link::close_unless_dialling() {
  out_.clear();
  if (is_open_) close();
}

void member_link::on_opened() {
  is_open_ = true;
  wire::ClientHello hello;
  hello.set_cluster(options_.cluster);
  std::string bytes;
  net::append_message_frame(bytes, net::frame_type::client_hello, hello);
  network_.send(*connection_, std::move(bytes));
}

absl::StatusOr<std::string_view> member_link::read(
    const net::frame& frame, const std::string& cluster) {
  if (frame.type == net::frame_type::refusal)
    return absl::UnavailableError(parse<wire::Refusal>(frame).value_or(wire::Refusal{}).message());
  if (frame.type == net::frame_type::server_hello) {
    const auto hello = parse<wire::ServerHello>(frame);
    if (!hello) return absl::UnavailableError("its hello is malformed");
    if (auto ok = check_server_flags(*hello); !ok.ok()) return absl::UnavailableError(ok.message());
    if (first_cluster_name_.empty()) first_cluster_name_ = hello->cluster();
    // With a name in the options the member checks it, and the session's UUID is checked below.
    if (options_.cluster.empty() && cluster.empty() && hello->cluster() != first_cluster_name_)
      return absl::UnavailableError("it is no member of this client's first cluster");
    its_cluster_ = hello->cluster_uuid();
  }
  if (its_cluster_ && !its_cluster_->empty() && !cluster.empty() && *its_cluster_ != cluster) {
    return absl::FailedPreconditionError(
        "the member to read from, " + options_.read_from->to_string()
        + ", is of another cluster than this client's servers");
  }
  if (!its_cluster_ || frame.type != net::frame_type::responses) return std::string_view{};
  if (!cluster.empty() && *its_cluster_ != cluster)
    return absl::UnavailableError("it is no member of this client's cluster");
  return frame.payload.view();
}

}  // namespace atomix::actors
