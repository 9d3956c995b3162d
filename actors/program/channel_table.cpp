// SPDX-License-Identifier: Apache-2.0
#include "actors/program/channel_table.hpp"

#include "actors/program/inbox.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>

#include <algorithm>

namespace atomix::actors {
namespace {

absl::Status program_has_ended() {
  return absl::FailedPreconditionError("the program has ended");
}

}  // namespace

// The dialler begins with an empty frame, because the first frame of a connection must be small.
class channel_table::open_channel final : public channel {
 public:
  open_channel(std::weak_ptr<channel_table> table, net::connection_id id, bool awaits_hello)
      : table_(std::move(table)), id_(id), awaits_hello_(awaits_hello) {}
  ~open_channel() override {  // NOLINT(bugprone-exception-escape): an exception ends the process
    end(absl::CancelledError("the channel was closed"));
  }

  absl::Status send(std::string_view message) override {
    if (message.size() > message_bytes_max) {
      return absl::InvalidArgumentError(
          absl::StrCat("a message of ", message.size(), " bytes is larger than 4 MiB"));
    }
    if (!messages_.end().ok()) return messages_.end();
    const auto table = table_.lock();
    if (!table || table->network_ == nullptr) return program_has_ended();
    if (table->network_->unsent_bytes(id_) > unsent_bytes_max)
      return absl::ResourceExhaustedError("more than 32 MiB have not left yet: send again later");
    std::string frame;
    frame.reserve(net::frame_header_bytes + message.size());
    net::append_frame(frame, net::frame_type::user_message, message);
    table->network_->send(id_, std::move(frame));
    return absl::OkStatus();
  }

  future<std::string> receive() override {
    if (!messages_.unread().empty()) unread_bytes_ -= cost_of(messages_.unread().front());
    return messages_.take();
  }

  void on_frame(const net::frame& frame) {
    if (frame.type != net::frame_type::user_message)
      return end(absl::InvalidArgumentError("the other side is no channel of a program"));
    if (std::exchange(awaits_hello_, false) || !messages_.end().ok()) return;
    const std::string_view message = frame.payload.view();
    if (messages_.put(std::string{message})) unread_bytes_ += cost_of(message);
    if (unread_bytes_ > unread_bytes_max)
      end(absl::ResourceExhaustedError("more than 64 MiB have arrived and were not received"));
  }

  void end(const absl::Status& why) {
    if (const auto table = table_.lock()) table->close(id_);
    messages_.close(why);
  }

 private:
  static std::size_t cost_of(std::string_view message) {
    return message.size() + sizeof(std::string);
  }

  std::weak_ptr<channel_table> table_;
  net::connection_id id_;
  bool awaits_hello_;
  inbox<std::string> messages_;
  std::size_t unread_bytes_ = 0;
};

class channel_table::open_listener final : public channel_listener {
 public:
  open_listener(std::weak_ptr<channel_table> table, net::address bound)
      : table_(std::move(table)), bound_(std::move(bound)) {}
  ~open_listener() override {  // NOLINT(bugprone-exception-escape): an exception ends the process
    const auto table = table_.lock();
    if (table && table->network_ != nullptr) table->network_->stop_listening(bound_);
    accepted_.close(absl::CancelledError("the listener was closed"));
  }

  [[nodiscard]] std::string address() const override { return bound_.to_string(); }
  future<std::shared_ptr<channel>> accept() override { return accepted_.take(); }

  void add(std::shared_ptr<channel> accepted) {
    constexpr std::size_t backlog_max = 1024;
    if (accepted_.unread().size() < backlog_max) accepted_.put(std::move(accepted));
  }

 private:
  std::weak_ptr<channel_table> table_;
  net::address bound_;
  inbox<std::shared_ptr<channel>> accepted_;
};

// The program's code must not run inside the transport.
class channel_table::handler final : public net::connection_handler {
 public:
  explicit handler(channel_table& table) : table_(table) {}
  void accept_for(std::weak_ptr<open_listener> listener) { listener_ = std::move(listener); }

  void opened(net::connection_id id, const std::string& /*remote*/) override {
    table_.calls_.soon([this, id] { table_.on_opened(id, listener_.lock()); });
  }
  void received(net::connection_id id, std::vector<net::frame> frames) override {
    // The frames are queued outside the closure, which would otherwise need an allocation.
    table_.arrived_.push_back(std::move(frames));
    table_.calls_.soon([this, id] { table_.on_frames(id); });
  }
  void closed(net::connection_id id, const absl::Status& why) override {
    table_.calls_.soon([this, id, why] { table_.on_closed(id, why); });
  }

 private:
  channel_table& table_;
  std::weak_ptr<open_listener> listener_;
};

channel_table::channel_table(net::transport& network, scheduled_calls& calls)
    : network_(&network), calls_(calls) {
  handlers_.push_back(std::make_unique<handler>(*this));
}

channel_table::~channel_table() = default;

absl::StatusOr<std::shared_ptr<channel_listener>> channel_table::listen(std::string_view address) {
  if (network_ == nullptr) return program_has_ended();
  const auto local = net::parse_address(address);
  if (!local.ok()) return local.status();
  auto own = std::make_unique<handler>(*this);
  const auto bound = network_->listen(*local, *own);
  if (!bound.ok()) {
    return absl::Status{
        bound.status().code(),
        absl::StrReplaceAll(bound.status().message(), {{" in --cluster or --listen", ""}})};
  }
  auto made = std::make_shared<open_listener>(weak_from_this(), *bound);
  handlers_.emplace_back(std::move(own))->accept_for(made);
  return made;
}

future<std::shared_ptr<channel>> channel_table::connect(std::string_view address) {
  const auto remote = network_ == nullptr ? program_has_ended() : net::parse_address(address);
  if (!remote.ok()) return ready_future<std::shared_ptr<channel>>(remote.status());
  return dialling_[network_->dial(*remote, *handlers_.front())].get_future();
}

void channel_table::on_opened(
    net::connection_id id, const std::shared_ptr<open_listener>& accepted_by) {
  const auto dialled = dialling_.extract(id);
  const auto made = std::make_shared<open_channel>(weak_from_this(), id, dialled.empty());
  open_[id] = made;
  if (accepted_by) accepted_by->add(made);
  if (dialled.empty()) return;
  made->send({}).IgnoreError();
  dialled.mapped().set(made);
}

void channel_table::on_frames(net::connection_id id) {
  const std::vector<net::frame> frames = std::move(arrived_.front());
  arrived_.pop_front();
  for (const net::frame& frame : frames)
    if (const auto to = find(id)) to->on_frame(frame);
}

void channel_table::on_closed(net::connection_id id, const absl::Status& why) {
  if (const auto dialled = dialling_.extract(id)) return dialled.mapped().set(why);
  if (const auto broken = find(id)) broken->end(why);
}

std::shared_ptr<channel_table::open_channel> channel_table::find(net::connection_id id) const {
  const auto found = open_.find(id);
  return found == open_.end() ? nullptr : found->second.lock();
}

void channel_table::close(net::connection_id id) {
  if (open_.erase(id) == 0 || network_ == nullptr) return;
  network_->close(id);
  closing_.push_back(id);
  std::erase_if(closing_, [this](net::connection_id each) { return !is_sending(each); });
}

bool channel_table::is_sending(net::connection_id id) const {
  return network_ != nullptr && network_->unsent_bytes(id) != 0;
}

bool channel_table::is_sending() const {
  return std::ranges::any_of(closing_, [this](net::connection_id id) { return is_sending(id); })
         || std::ranges::any_of(open_, [this](const auto& each) { return is_sending(each.first); });
}

}  // namespace atomix::actors
