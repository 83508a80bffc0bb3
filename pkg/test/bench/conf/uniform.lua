-- Requests numbered targets, each as often as the others.
local head, tail, keys = nil, nil, 0

function init(args)
  head, tail, keys = "GET " .. args[2], " HTTP/1.1\r\nHost: " .. args[1] .. "\r\n\r\n", tonumber(args[3])
  math.randomseed(tonumber(args[4]))
end

function request()
  return head .. math.random(0, keys - 1) .. tail
end
