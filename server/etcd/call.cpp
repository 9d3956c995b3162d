// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/call.hpp"

#include "server/etcd/errors.hpp"

#include <absl/strings/str_format.h>

#include <charconv>
#include <limits>

namespace atomix::server::etcd {
namespace {

constexpr std::uint64_t never = std::numeric_limits<std::uint64_t>::max();
constexpr std::uint64_t request_ms_max = 30'000;
constexpr std::uint64_t answer_ms_max = 7'000;
constexpr std::size_t response_overhead_bytes = 160;

// Parses a gRPC timeout: up to eight digits, and a unit.
std::optional<std::uint64_t> parse_timeout_ms(std::string_view text) {
  constexpr std::pair<std::uint64_t, std::uint64_t> ms_per_unit[] = {
      {3'600'000, 1}, {60'000, 1}, {1'000, 1}, {1, 1}, {1, 1'000}, {1, 1'000'000}};
  std::uint32_t number = 0;
  const std::size_t unit =
      text.empty() ? std::string_view::npos : std::string_view{"HMSmun"}.find(text.back());
  if (unit == std::string_view::npos
      || std::from_chars(text.data(), &text.back(), number).ec != std::errc{})
    return std::nullopt;
  return number * ms_per_unit[unit].first / ms_per_unit[unit].second;
}

std::string percent_encoded(absl::string_view text) {
  constexpr std::size_t text_bytes_max = 1'000;
  std::string encoded;
  for (const char each : text.substr(0, text_bytes_max)) {
    const bool is_plain = each >= ' ' && each <= '~' && each != '%';
    encoded += is_plain ? std::string(1, each)
                        : absl::StrFormat("%%%02X", static_cast<unsigned char>(each));
  }
  return encoded;
}

std::string token_in(const http::request_head& headers) {
  constexpr std::size_t token_bytes_max = 2'000;
  std::string_view token =
      headers.find("token").value_or(headers.find("authorization").value_or(""));
  if (constexpr std::string_view scheme = "Bearer "; token.starts_with(scheme))
    token.remove_prefix(scheme.size());
  return std::string{token.substr(0, token_bytes_max)};
}

}  // namespace

call_head call_head::from(const http::request_head& headers) {
  constexpr std::size_t text_bytes_max = 200;
  const bool is_grpc = headers.find("content-type").value_or("").starts_with("application/grpc");
  return {
      .method = std::string{headers.method().substr(0, text_bytes_max)},
      .path = std::string{headers.path().substr(0, text_bytes_max)},
      .body = is_grpc && headers.is_http2() ? encoding::grpc : encoding::json,
      .requires_leader =
          headers.find("hasleader") == "true" || headers.find("grpc-metadata-hasleader") == "true",
      .is_from_browser = headers.find("origin").has_value(),
      .is_serializable = headers.parameter("serializable") == "true",
      .timeout_ms = parse_timeout_ms(headers.find("grpc-timeout").value_or("")),
      .ignores_space = headers.parameter("exclude") == "NOSPACE",
      .token = token_in(headers)};
}

// The clock moves in steps, so the client's deadline gets a second more.
call::call(call_list& list, caller& from, const call_head& head, std::function<void()> on_output)
    : list_(list),
      from_(from),
      place_(list.all.insert(list.all.end(), this)),
      on_output_(std::move(on_output)),
      encoding_(head.body),
      requires_leader_(head.requires_leader),
      client_deadline_ms_(head.timeout_ms ? list.now_ms + *head.timeout_ms + 1'000 : never),
      deadline_ms_(list.now_ms + request_ms_max),
      reader_(head.body, list.message_bytes_max) {
  from_.active_ms = list_.now_ms;
}

call::~call() {
  if (counts_ != nullptr) {
    const auto code = static_cast<std::size_t>(end_ ? end_->code() : absl::StatusCode::kCancelled);
    ++counts_->ended.at(code);
  }
  handler_.reset();
  hold(-held_bytes_);
  while (!output_.empty())
    drop_oldest_output();
  list_.all.erase(place_);
}

void call::hold(std::ptrdiff_t bytes) {
  held_bytes_ += bytes;
  from_.held_bytes += static_cast<std::size_t>(bytes);
  list_.held_bytes += static_cast<std::size_t>(bytes);
}

void call::serve_by(std::shared_ptr<call_handler> handler, bool is_stream) {
  handler_ = std::move(handler);
  is_stream_ = is_stream;
  if (is_stream) await_cluster(false);
  hold(-std::ssize(early_input_));
  read_input(std::exchange(early_input_, {}));
  if (has_input_ended_) end_input();
}

void call::count_in(call_counts& counts) {
  counts_ = &counts;
  ++counts.started;
}

void call::keep_input(std::string_view bytes) {
  if (end_) return;
  if (early_input_.size() > reader_.bytes_max()) return finish(too_many_requests());
  early_input_ += bytes;
  hold(std::ssize(bytes));
}

void call::add_input(std::string_view bytes) {
  bytes = bytes.substr(0, input_room_);
  input_room_ -= bytes.size();
  read_input(bytes);
}

void call::read_input(std::string_view bytes) {
  if (!refusal_.ok()) return;
  if (handler_ == nullptr) return keep_input(bytes);
  while (!bytes.empty() && !end_ && (is_stream_ || !has_request_)) {
    const std::size_t before = reader_.held_bytes();
    const std::size_t offered = bytes.size();
    const absl::StatusOr<bool> is_whole = reader_.read(bytes, handler_->request());
    // The bytes of a unary request stay counted, because its handler keeps them.
    hold(
        static_cast<std::ptrdiff_t>(
            is_stream_ ? reader_.held_bytes() - before : offered - bytes.size()));
    if (!is_whole.ok()) return finish(is_whole.status());
    if (*is_whole) dispatch();
  }
}

void call::dispatch() {
  has_request_ = true;
  if (!is_stream_) await_cluster();
  handler_->on_request();
}

void call::end_input() {
  has_input_ended_ = true;
  if (!refusal_.ok()) return finish(refusal_);
  if (end_ || handler_ == nullptr) return;
  if (input_room_ == 0) return has_request_ ? handler_->on_last_request() : dispatch();
  const bool lacks_request = !is_stream_ && !has_request_;
  if (reader_.held_bytes() > 0 || (lacks_request && encoding_ == encoding::grpc))
    return finish(absl::InvalidArgumentError("the request is incomplete"));
  lacks_request ? dispatch() : handler_->on_last_request();
}

std::shared_ptr<const std::string> call::hold_for_all(std::string bytes) {
  list_.held_bytes += bytes.size();
  const auto release = [&all = list_](const std::string* held) {
    all.held_bytes -= std::unique_ptr<const std::string>{held}->size();
  };
  return {std::make_unique<std::string>(std::move(bytes)).release(), release};
}

void call::send(const message& response) {
  if (!end_) send(encoded_response{encode_response(response, encoding_, is_stream_)});
}

void call::send(encoded_response response) {
  if (end_) return;
  if (http_status_ == 0) http_status_ = http_status_of(absl::StatusCode::kOk);
  add_output(std::move(response));
  if (!is_stream_) end_ = absl::OkStatus();
  on_output_();
}

void call::send_text(int status, std::string text) {
  http_status_ = status;
  is_text_ = true;
  send(encoded_response{std::move(text)});
}

void call::finish(const absl::Status& status) {
  if (end_) return;
  if (http_status_ == 0) http_status_ = http_status_of(status.code());
  if (!status.ok() && encoding_ == encoding::json)
    add_output(encoded_response{json_error(status, is_stream_)});
  end_ = status;
  on_output_();
}

void call::refuse(const absl::Status& why) {
  if (encoding_ == encoding::grpc || has_input_ended_ || has_request_) return finish(why);
  if (!refusal_.ok()) return;
  refusal_ = why;
  if_late(300, [this] { finish(refusal_); });
}

// Shared bytes count for each caller that has not taken them, but only once for the member.
void call::add_output(encoded_response response) {
  output_bytes_ += response.size();
  from_.held_bytes += response.size();
  list_.held_bytes += response.own_bytes() + response_overhead_bytes;
  output_.push_back(std::move(response));
}

std::string_view call::output() const {
  return output_.empty() ? std::string_view{} : output_.front().next();
}

void call::consume_output(std::size_t bytes) {
  from_.active_ms = list_.now_ms;
  if (bytes == 0) return;
  const bool had_room = has_room();
  output_.front().consume(bytes);
  if (output_.front().size() == 0) drop_oldest_output();
  if (!had_room && has_room()) handler_->on_room();
}

void call::drop_oldest_output() {
  output_bytes_ -= output_.front().whole_size();
  from_.held_bytes -= output_.front().whole_size();
  list_.held_bytes -= output_.front().own_bytes() + response_overhead_bytes;
  output_.pop_front();
}

std::span<const http::header> call::headers() const {
  static constexpr http::header grpc_type{"content-type", "application/grpc"};
  static constexpr http::header text_type{"content-type", "text/plain; charset=utf-8"};
  if (is_text_) return {&text_type, 1};
  return {encoding_ == encoding::grpc ? &grpc_type : &json_type, 1};
}

call::trailer_list call::trailers() const {
  if (encoding_ != encoding::grpc || !end_) return {};
  trailer_list made{{"grpc-status", std::to_string(end_->raw_code())}};
  if (!end_->message().empty()) made.emplace_back("grpc-message", percent_encoded(end_->message()));
  return made;
}

bool call::has_room() const {
  return !end_ && output_bytes_ < list_.unread_bytes_max;
}

void call::if_late(std::uint64_t delay_ms, std::function<void()> act) {
  late_ms_ = list_.now_ms + delay_ms;
  if_late_ = std::move(act);
}

void call::await_cluster(bool is_so) {
  deadline_ms_ = is_so ? list_.now_ms + answer_ms_max : never;
}

bool call::may_wait_for_ever() const {
  return is_stream_ || deadline_ms_ == never;
}

// Clients take "no leader" to mean that nothing has happened, so a unary call that was forwarded
// never gets that error.
void call::check_deadlines(bool has_leader) {
  if (list_.now_ms >= client_deadline_ms_)
    finish(absl::DeadlineExceededError("context deadline exceeded"));
  if (list_.now_ms >= deadline_ms_) finish(timed_out());
  if (requires_leader_ && !has_leader && (is_stream_ || !has_request_)) refuse(no_leader());
  if (if_late_ && !end_ && list_.now_ms > late_ms_) std::exchange(if_late_, {})();
}

}  // namespace atomix::server::etcd
