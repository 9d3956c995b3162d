// SPDX-License-Identifier: Apache-2.0
// HTTP/2: many exchanges at a time, with trailers.
#include "server/http/protocol.hpp"

#include <absl/container/inlined_vector.h>
#include <nghttp2/nghttp2.h>

#include <map>
#include <vector>

namespace atomix::server::http {
namespace {

constexpr std::uint32_t streams_max = 10'000;  // each watch may take one
constexpr std::int32_t window_bytes = 2 << 20;
constexpr std::uint16_t frame_bytes = 16U << 10U;

using field_list = absl::InlinedVector<nghttp2_nv, 4>;

std::string_view text_at(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

// The casts are safe: nghttp2 copies the name and the value, and does not write to them.
nghttp2_nv field(std::string_view name, std::string_view value) {
  const auto bytes_of = [](std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
  };
  return {bytes_of(name), bytes_of(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

class http2 final : public protocol {
 public:
  explicit http2(protocol_context context) : context_(std::move(context)) {
    if (nghttp2_session_server_new2(&session_, callbacks(), this, options()) != 0)
      throw std::bad_alloc{};
    const nghttp2_settings_entry settings[] = {
        {NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, streams_max},
        {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, window_bytes},
        {NGHTTP2_SETTINGS_NO_RFC7540_PRIORITIES, 1}};
    nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, settings, std::size(settings));
    nghttp2_session_set_local_window_size(session_, NGHTTP2_FLAG_NONE, 0, window_bytes);
  }
  ~http2() override { nghttp2_session_del(session_); }

  void read(std::string_view bytes) override {
    const auto* const data = reinterpret_cast<const std::uint8_t*>(bytes.data());
    has_failed_ = has_failed_ || nghttp2_session_mem_recv(session_, data, bytes.size()) < 0
                  || nghttp2_session_get_outbound_queue_size(session_) + with_output_.size()
                         > std::size_t{4} * streams_max;
  }

  void write(std::string& output) override {
    if (has_failed_) return;
    for (const std::int32_t id : std::exchange(with_output_, {}))
      if (stream* const s = find(id)) submit(id, *s);
    while (output.size() < write_bytes) {
      const std::uint8_t* data = nullptr;
      const auto size = nghttp2_session_mem_send(session_, &data);
      has_failed_ = size < 0;
      if (size <= 0) return;
      // A full frame begins a long response. Growing step by step would copy it twice.
      if (size >= frame_bytes) output.reserve(write_bytes + (std::size_t{2} * frame_bytes));
      output += text_at(data, static_cast<std::size_t>(size));
    }
  }

  void shut_down() override {
    nghttp2_submit_goaway(
        session_,
        NGHTTP2_FLAG_NONE,
        nghttp2_session_get_last_proc_stream_id(session_),
        NGHTTP2_NO_ERROR,
        nullptr,
        0);
  }
  [[nodiscard]] bool is_over() const override {
    return has_failed_
           || (nghttp2_session_want_read(session_) == 0
               && nghttp2_session_want_write(session_) == 0);
  }
  [[nodiscard]] bool awaits_head() const override { return !has_frame_; }

 private:
  struct stream {
    std::shared_ptr<exchange> served;
    bool wants_body = true;  // false for HEAD
    bool has_headers_out = false;
    bool is_listed = false;  // in `with_output_`
  };

  static http2& self(void* pointer) { return *static_cast<http2*>(pointer); }

  // etcdctl sends a whole URL as the authority, which the library's own checks refuse.
  static const nghttp2_option* options() {
    static const nghttp2_option* const all = [] {
      nghttp2_option* made = nullptr;
      if (nghttp2_option_new(&made) != 0) throw std::bad_alloc{};
      nghttp2_option_set_no_http_messaging(made, 1);
      nghttp2_option_set_no_closed_streams(made, 1);
#ifdef ATOMIX_HAS_RESET_LIMIT
      // Clients end each watch and many renewals by a reset. The default allows 33 a second.
      nghttp2_option_set_stream_reset_rate_limit(made, 100'000, 20'000);
#endif
      return made;
    }();
    return all;
  }

  static const nghttp2_session_callbacks* callbacks() {
    static const nghttp2_session_callbacks* const all = make_callbacks();
    return all;
  }
  static nghttp2_session_callbacks* make_callbacks() {
    nghttp2_session_callbacks* made = nullptr;
    if (nghttp2_session_callbacks_new(&made) != 0) throw std::bad_alloc{};
    nghttp2_session_callbacks_set_on_begin_headers_callback(made, [](auto*, auto*, void* to) {
      self(to).head_.clear();
      return 0;
    });
    nghttp2_session_callbacks_set_on_header_callback(
        made,
        [](auto*, auto*, auto* name, auto name_size, auto* value, auto value_size, auto, void* to) {
          if (!self(to).is_head_too_large())
            self(to).head_.add(text_at(name, name_size), text_at(value, value_size));
          return 0;
        });
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
        made, [](auto*, auto, std::int32_t id, auto* data, auto size, void* to) {
          if (const stream* const s = self(to).find(id)) s->served->add_input(text_at(data, size));
          return 0;
        });
    nghttp2_session_callbacks_set_on_frame_recv_callback(made, [](auto*, auto* frame, void* to) {
      self(to).on_frame(*frame);
      return 0;
    });
    // Reset the stream after its response, so that a client that is still sending stops.
    nghttp2_session_callbacks_set_on_frame_send_callback(
        made, [](auto* session, auto* frame, void*) {
          if (ends_stream(*frame)
              && nghttp2_session_get_stream_remote_close(session, frame->hd.stream_id) == 0) {
            nghttp2_submit_rst_stream(
                session, NGHTTP2_FLAG_NONE, frame->hd.stream_id, NGHTTP2_NO_ERROR);
          }
          return 0;
        });
    nghttp2_session_callbacks_set_on_stream_close_callback(
        made, [](auto*, std::int32_t id, auto, void* to) {
          self(to).streams_.erase(id);
          return 0;
        });
    return made;
  }

  static bool ends_stream(const nghttp2_frame& frame) {
    return (frame.hd.type == NGHTTP2_HEADERS || frame.hd.type == NGHTTP2_DATA)
           && (frame.hd.flags & NGHTTP2_FLAG_END_STREAM) != 0;
  }

  stream* find(std::int32_t id) {
    const auto found = streams_.find(id);
    return found == streams_.end() ? nullptr : &found->second;
  }

  void on_frame(const nghttp2_frame& frame) {
    has_frame_ = true;
    const std::int32_t id = frame.hd.stream_id;
    if (frame.hd.type == NGHTTP2_HEADERS && frame.headers.cat == NGHTTP2_HCAT_REQUEST) open(id);
    if (const stream* const s = ends_stream(frame) ? find(id) : nullptr) s->served->end_input();
  }

  [[nodiscard]] bool is_head_too_large() const {
    return head_.bytes() > context_.rules.head_bytes_max;
  }

  void open(std::int32_t id) {
    stream& added = streams_[id];
    added.wants_body = head_.method() != "HEAD";
    if (!is_head_too_large()) {
      added.served = context_.served.open(context_.from, head_, [this, id] { note_output(id); });
      return;
    }
    const auto refusal = std::make_shared<single_exchange>();
    refusal->answer(head_too_large(context_));
    added.served = refusal;
    note_output(id);
  }

  void note_output(std::int32_t id) {
    if (!std::exchange(streams_.at(id).is_listed, true)) with_output_.push_back(id);
    context_.wake();
  }

  void submit(std::int32_t id, stream& s) {
    s.is_listed = false;
    if (std::exchange(s.has_headers_out, true)) {
      nghttp2_session_resume_data(session_, id);
      return;
    }
    const std::string status = std::to_string(s.served->status());
    field_list fields{field(":status", status)};
    for (const header& each : s.served->headers())
      fields.push_back(field(each.name, each.value));
    // Clients of gRPC retry a call only if its error comes in a trailers-only response.
    if (!s.wants_body || (s.served->has_ended() && s.served->output().empty())) {
      const auto trailers = s.wants_body ? s.served->trailers() : exchange::trailer_list{};
      for (const auto& [name, value] : trailers)
        fields.push_back(field(name, value));
      nghttp2_submit_response(session_, id, fields.data(), fields.size(), nullptr);
      return;
    }
    // Interleave the streams. Otherwise each response waits for the end of all earlier ones.
    constexpr nghttp2_extpri in_turns{.urgency = NGHTTP2_EXTPRI_DEFAULT_URGENCY, .inc = 1};
    nghttp2_session_change_extpri_stream_priority(session_, id, &in_turns, 1);
    nghttp2_data_provider body{};
    body.read_callback =
        [](auto*, std::int32_t of, auto* into, auto room, auto* flags, auto*, void* to) {
          return self(to).fill_frame(of, reinterpret_cast<char*>(into), room, *flags);
        };
    nghttp2_submit_response(session_, id, fields.data(), fields.size(), &body);
  }

  ssize_t fill_frame(std::int32_t id, char* into, std::size_t room, std::uint32_t& flags) {
    exchange& c = *streams_.at(id).served;
    std::size_t size = 0;
    while (size < room && !c.output().empty()) {
      const std::size_t part = c.output().copy(into + size, room - size);
      c.consume_output(part);
      size += part;
    }
    const bool is_last = c.has_ended() && c.output().empty();
    if (size == 0 && !is_last) return NGHTTP2_ERR_DEFERRED;
    if (is_last) flags |= NGHTTP2_DATA_FLAG_EOF;
    if (is_last && submit_trailers(id, c.trailers())) flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
    return static_cast<ssize_t>(size);
  }

  // Returns false if there are no trailers.
  bool submit_trailers(std::int32_t id, const exchange::trailer_list& trailers) {
    field_list fields;
    for (const auto& [name, value] : trailers)
      fields.push_back(field(name, value));
    if (!fields.empty()) nghttp2_submit_trailer(session_, id, fields.data(), fields.size());
    return !fields.empty();
  }

  const protocol_context context_;
  nghttp2_session* session_ = nullptr;
  request_head head_{true};  // shared, because the headers of two streams never interleave
  std::map<std::int32_t, stream> streams_;
  std::vector<std::int32_t> with_output_;
  bool has_frame_ = false;
  bool has_failed_ = false;
};

}  // namespace

std::unique_ptr<protocol> serve_http2(protocol_context context) {
  return std::make_unique<http2>(std::move(context));
}

}  // namespace atomix::server::http
