// SPDX-License-Identifier: Apache-2.0
/// \file The real transport over loopback, on an event loop that the test runs itself. Nothing
/// sleeps: the loop runs until what is awaited has happened, and a deadline turns hanging into
/// failing.
#pragma once

#include "net/tcp.hpp"

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/steady_timer.hpp>
#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace atomix::net {

/// Remembers what it is told.
class recorder : public connection_handler {
 public:
  void opened(connection_id connection, const std::string& remote) override {
    EXPECT_FALSE(inside_call) << "opened inside a call";
    opened_at.push_back(connection);
    remotes[connection] = remote;
    if (on_opened) on_opened(connection);
  }
  void received(connection_id connection, std::vector<frame> frames) override {
    EXPECT_FALSE(inside_call) << "received inside a call";
    if (frames.empty()) ++parts;
    EXPECT_FALSE(closed_with.count(connection)) << "received after closed";
    for (auto& f : frames) {
      if (echo != nullptr) {
        std::string out;
        append_frame(out, f.type, f.payload.view());
        echo->send(connection, std::move(out));
      }
      received_frames.push_back(std::move(f));
    }
  }
  void closed(connection_id connection, const absl::Status& why) override {
    EXPECT_FALSE(inside_call) << "closed inside a call";
    EXPECT_FALSE(closed_with.count(connection)) << "closed twice";
    closed_with[connection] = why;
  }
  void cannot_accept(const absl::Status& why) override { trouble.push_back(why); }

  transport* echo = nullptr;  ///< where to send back what comes in
  std::function<void(connection_id)> on_opened;
  bool inside_call = false;
  std::vector<connection_id> opened_at;
  std::map<connection_id, std::string> remotes;
  std::vector<frame> received_frames;
  std::size_t parts = 0;  // of frames that were not whole yet
  std::map<connection_id, absl::Status> closed_with;
  std::vector<absl::Status> trouble;  // with accepting
};

inline std::string framed(std::string_view payload) {
  std::string out;
  append_frame(out, frame_type::requests, payload);
  return out;
}

class Tcp : public testing::Test {  // NOLINT(readability-identifier-naming): a test suite
 protected:
  /// Runs the loop until `condition` holds. False: it took ten seconds.
  bool run_until(const std::function<bool()>& condition) {
    loop.restart();                                      // it stops whenever nothing is under way
    const auto expired = std::make_shared<bool>(false);  // its handler may run later
    asio::steady_timer deadline{loop, std::chrono::seconds{10}};
    deadline.async_wait([expired](const std::error_code& error) { *expired = !error; });
    while (!condition() && !*expired)
      loop.run_one();
    const bool holds = condition();
    deadline.cancel();
    while (loop.poll_one() > 0 && !holds) {
    }
    return holds;
  }
  /// Runs the loop for so long, to show that something does not happen.
  void pass(std::chrono::milliseconds time) {
    asio::steady_timer timer{loop, time};
    bool over = false;
    timer.async_wait([&](const std::error_code&) { over = true; });
    ASSERT_TRUE(run_until([&] { return over; }));
  }

  address listen(const std::string& host = "127.0.0.1") {
    auto bound = net->listen({host, 0}, server);
    EXPECT_TRUE(bound.ok()) << bound.status();
    return bound.ok() ? *bound : address{};
  }
  connection_id dial(const address& remote) {
    client.inside_call = true;
    const auto id = net->dial(remote, client);
    client.inside_call = false;
    return id;
  }
  /// Connects to `reader`, which takes few bytes until the test accepts and reads.
  void dial_slow_reader(asio::ip::tcp::acceptor& reader, connection_id& id) {
    reader.open(asio::ip::tcp::v4());
    reader.set_option(asio::ip::tcp::socket::receive_buffer_size{4096});
    reader.bind({asio::ip::address_v4::loopback(), 0});
    reader.listen();
    id = dial({"127.0.0.1", reader.local_endpoint().port()});
    ASSERT_TRUE(run_until([&] { return client.opened_at.size() == 1; }));
  }
  /// Reads whenever the loop runs, until `reader` is closed. Counts in `bytes_read`.
  void keep_reading(asio::ip::tcp::socket& reader) {
    const auto on_read = [this, &reader](const std::error_code& error, std::size_t n) {
      bytes_read += n;
      if (!error) keep_reading(reader);
    };
    reader.async_read_some(asio::buffer(read_buffer), on_read);
  }
  bool run_until_closed(connection_id id) {
    return run_until([&] { return client.closed_with.count(id) > 0; });
  }
  void expect_closed(connection_id id, absl::StatusCode code, std::string_view text) {
    ASSERT_TRUE(run_until_closed(id));
    const auto& why = client.closed_with[id];
    EXPECT_EQ(why.code(), code) << why;
    EXPECT_NE(std::string{why.message()}.find(text), std::string::npos) << why;
  }
  void expect_echo(const address& remote) {
    server.echo = net.get();
    client.received_frames.clear();
    const auto id = dial(remote);
    net->send(id, framed("hello"));
    ASSERT_TRUE(run_until(
        [&] { return !client.received_frames.empty() || client.closed_with.count(id) > 0; }));
    ASSERT_EQ(client.received_frames.size(), 1U) << client.closed_with[id];
    EXPECT_EQ(client.received_frames[0].payload.view(), "hello");
    EXPECT_EQ(client.received_frames[0].type, frame_type::requests);
    EXPECT_EQ(client.remotes[id], remote.to_string());
  }

  std::vector<char> read_buffer = std::vector<char>(1U << 16U);
  std::size_t bytes_read = 0;
  asio::io_context loop{1};
  recorder server;
  recorder client;
  std::unique_ptr<transport> net = make_tcp_transport(loop);
};

}  // namespace atomix::net
