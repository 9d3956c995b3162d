// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/watches/shared_event.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::server::etcd {

std::size_t shared_event::size(bool with_previous) {
  std::size_t& known = sizes_.at(with_previous ? 1 : 0);
  if (known == 0) known = with_previous ? event_.ByteSizeLong() : event_.kv().ByteSizeLong();
  return known;
}

std::string shared_event::encode(encoding as, bool with_previous) {
  // Concatenated Protobuf messages are parsed as one, so each event is encoded as a response of its
  // own.
  api::WatchResponse carrier;
  event& carried = *carrier.add_events();
  carried.set_type(event_.type());
  carried.mutable_kv()->Swap(event_.mutable_kv());
  const bool has_previous = with_previous && event_.has_prev_kv();
  if (has_previous) carried.mutable_prev_kv()->Swap(event_.mutable_prev_kv());
  std::string bytes = as == encoding::grpc ? carrier.SerializeAsString() : json_of(carried);
  carried.mutable_kv()->Swap(event_.mutable_kv());
  if (has_previous) carried.mutable_prev_kv()->Swap(event_.mutable_prev_kv());
  return bytes;
}

const std::shared_ptr<const std::string>& shared_event::bytes_for(call& c, bool with_previous) {
  auto& known = encoded_.at((c.body() == encoding::grpc ? 0U : 2U) + (with_previous ? 1U : 0U));
  if (known == nullptr) known = c.hold_for_all(encode(c.body(), with_previous));
  return known;
}

void send_with_events(
    call& to,
    const api::WatchResponse& head,
    std::span<shared_event* const> events,
    bool with_previous) {
  const bool is_json = to.body() == encoding::json;
  std::string first;
  if (is_json) {
    first = json_of(head);
    first.pop_back();
    first = absl::StrCat(R"({"result":)", first, R"(,"events":[)");
  } else {
    std::size_t size = head.ByteSizeLong();
    for (shared_event* each : events)
      size += each->bytes_for(to, with_previous)->size();
    constexpr std::size_t usual_bytes_max = 256;  // a small event is copied, not shared
    first = grpc_prefix(size);
    first.reserve(std::min(first.size() + size, usual_bytes_max));
    static_cast<void>(head.AppendToString(&first));
  }
  encoded_response response{std::move(first)};
  for (shared_event* each : events) {
    response.share(each->bytes_for(to, with_previous));
    if (is_json) response.append(each == events.back() ? "]}}\n" : ",");
  }
  to.send(std::move(response));
}

}  // namespace atomix::server::etcd
